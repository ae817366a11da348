# build.py copies this file next to the pages that it has prepared.
site_name: Wavetank
use_directory_urls: false
not_in_nav: |
  /contents.md
  /source/

theme:
  name: material
  font: false  # It would come from the network.
  icon:
    logo: material/waves
  features: [content.code.copy, content.tabs.link, navigation.tabs, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey, accent: cyan}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey, accent: cyan}

plugins:
  - search:
      separator: '[\s\-,:!=\[\]()"`/]+|\.(?!\d)'
  - offline

extra_css: [manual.css]

extra:
  # The offline plug-in would fetch a script of this name.
  polyfills: [iframe-worker.js]

validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tabbed: {alternate_style: true}
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # These are GitHub's anchors.

nav:
  - Start:
      - Overview: index.md
      - Three ways to test: choosing.md
      - Three concepts: concepts.md
      - Tutorial in C++: tutorial.md
      - Tutorial in Python: tutorial-python.md
      - Projects to copy: examples.md
      - Install and first test:
          - C++ and C: cpp.md
          - Python: python.md
          - Java: java.md
          - Node: node.md
          - Go: go.md
          - Other languages: any-language.md
      - Bugs found in real programs: found-bugs.md
      - Bugs reproduced in real clients: real-bugs.md
  - How-to guides:
      - Fence a zombie: fencing.md
      - Crash a leader in a test: failover.md
      - Test Kafka and Pulsar together: both-protocols.md
      - Test a timeout without waiting: timeouts.md
      - Search a service for bugs: explore.md
      - Search a service with its database: systems.md
      - State what may differ: promises.md
      - What a pass means: passing.md
      - Run a search in CI: ci.md
      - Search a program from C++: processes.md
      - Test a property under all faults: campaigns.md
      - Understand and keep a failure: debugging.md
      - Replace Testcontainers or a mock: migrating.md
      - Run in a container: container.md
      - Run on macOS or Windows: wasm.md
  - Reference:
      - Glossary: glossary.md
      - Controlling a cluster:
          - The embedded library: embedding.md
          - Fixtures: fixtures.md
          - Faults: faults.md
          - The clock: clock.md
          - Configuration: configuration.md
          - Timelines and recordings: recordings.md
          - The diagnosis: reference/diagnosis.md
          - Converting a recording: reference/convert.md
          - Loading, dumping and resuming: data.md
          - The control API: control-api.md
          - Control functions: control-functions.md
      - Searches:
          - Explore: reference/explore.md
          - The oracle and promises: reference/oracle.md
          - Processes: reference/processes.md
          - Peers: reference/peers.md
          - Steps and findings: reference/findings.md
          - The librdkafka model: rdkafka.md
          - Scenarios: scenarios.md
          - Fuzzing: fuzzing.md
          - The history checker: history-checker.md
      - Kafka and Pulsar:
          - Kafka: kafka.md
          - Pulsar: pulsar.md
          - Both protocols on one topic: interoperability.md
          - Transactions: transactions.md
          - Replication: replication.md
          - The controller quorum: quorum.md
          - Share groups: share-groups.md
          - Streams groups: streams-groups.md
          - The schema registry: schemas.md
          - Pulsar schemas: pulsar-schemas.md
          - Security: security.md
          - What is missing or differs: differences.md
          - Known client defects: client-defects.md
      - Lists:
          - Command line: reference/cli.md
          - Options: reference/options.md
          - Methods: reference/methods.md
          - Commands: reference/commands.md
          - Fault points: reference/fault-points.md
          - Kafka's configs: reference/kafka-configs.md
          - Pulsar's settings: reference/pulsar-settings.md
          - The format of dumps and seed files: reference/dump-format.md
          - Limits: reference/limits.md
      - Releases: releases.md
      - Changelog: changelog.md
  - Internals:
      - Architecture: architecture.md
      - Design reasons: design-reasons.md
      - Shared storage: storage.md
      - Contributing: contributing.md
      - Checks: checks.md
      - Client test suites: clients.md
      - Benchmarks: benchmarks.md
      - Bug bank: bug-bank.md
