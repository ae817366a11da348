wt_test(property pulsar_handlers DEPS cluster pulsar_handlers pulsar_admin kafka_wire RAPIDCHECK)
