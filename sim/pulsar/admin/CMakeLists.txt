# The admin interface: HTTP requests about tenants, namespaces, topics and their subscriptions.
wt_library(pulsar_admin COLD DEPS pulsar_topics pulsar_policies pulsar_subscriptions broker controller network json formats
           faults kernel)
