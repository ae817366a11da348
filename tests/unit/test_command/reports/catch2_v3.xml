<?xml version="1.0" encoding="UTF-8"?>
<Catch2TestRun name="c3" rng-seed="1" xml-format-version="3" catch2-version="3.16.0">
  <TestCase name="skips" filename="c3.cc" line="2">
    <Skip filename="c3.cc" line="2"/>
    <OverallResult success="true" skips="1"/>
  </TestCase>
  <TestCase name="partly skips" filename="c3.cc" line="3">
    <Section name="tea" filename="c3.cc" line="4">
      <OverallResults successes="1" failures="0" expectedFailures="0" skipped="false"/>
    </Section>
    <Section name="jam" filename="c3.cc" line="5">
      <Skip filename="c3.cc" line="5"/>
      <OverallResults successes="0" failures="0" expectedFailures="0" skipped="true"/>
    </Section>
    <OverallResult success="true" skips="1"/>
  </TestCase>
  <TestCase name="passes" filename="c3.cc" line="7">
    <OverallResult success="true" skips="0"/>
  </TestCase>
  <OverallResults successes="2" failures="0" expectedFailures="0" skips="2"/>
  <OverallResultsCases successes="1" failures="0" expectedFailures="0" skips="2"/>
</Catch2TestRun>
