# Nothing listens on this port.
spring.kafka:
  properties:
    bootstrap.servers: localhost:1
  producer:
    bootstrap-servers: [localhost:1]
    properties:
      "[bootstrap.servers]": localhost:1
      schema.registry.url: http://localhost:1
  consumer:
    bootstrapServers: localhost:1
    properties:
      bootstrap.servers: localhost:1
      schema.registry.url: mock://own
  admin.properties.bootstrap.servers: localhost:1
  streams.bootstrap-servers: localhost:1
