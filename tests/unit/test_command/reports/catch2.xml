<?xml version="1.0" encoding="UTF-8"?>
<Catch name="c">
  <Group name="c">
    <TestCase name="passes" filename="c.cc" line="3">
      <OverallResult success="true"/>
    </TestCase>
    <TestCase name="Passes" filename="c.cc" line="4">
      <OverallResult success="true"/>
    </TestCase>
    <TestCase name="fails" filename="c.cc" line="5">
      <Expression success="false" type="CHECK" filename="c.cc" line="5">
        <Original>
          1 == 2
        </Original>
        <Expanded>
          1 == 2
        </Expanded>
      </Expression>
      <OverallResult success="false"/>
    </TestCase>
    <TestCase name="throws" filename="c.cc" line="6">
      <Exception filename="c.cc" line="6">
        no tea
      </Exception>
      <OverallResult success="false"/>
    </TestCase>
    <OverallResults successes="0" failures="2" expectedFailures="0"/>
    <OverallResultsCases successes="2" failures="2" expectedFailures="0"/>
  </Group>
  <OverallResults successes="0" failures="2" expectedFailures="0"/>
  <OverallResultsCases successes="2" failures="2" expectedFailures="0"/>
</Catch>
