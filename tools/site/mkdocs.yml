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
      - Ways to test: overview.md
      - Tutorial in C++: tutorial.md
      - Tutorial in Python: tutorial-python.md
      - Install and first test:
          - C++ and C: cpp.md
          - Python: python.md
          - Java: java.md
          - Node: node.md
          - Go: go.md
          - Other languages: any-language.md
          - In a container: container.md
          - On macOS or Windows: wasm.md
  - Embed in a unit test:
      - The cluster: embedding.md
      - Faults and failover: faults.md
      - Fence a zombie: fencing.md
      - Time: clock.md
      - Replace Testcontainers or a mock: migrating.md
      - Bugs reproduced in real clients: real-bugs.md
  - Replay:
      - Recordings and diagnosis: recordings.md
      - Write a scenario: scenarios.md
      - Convert and shrink: reference/convert.md
      - Load and dump: data.md
  - Fault campaigns:
      - Catch2 with RapidCheck: campaigns.md
      - Your own program: processes.md
      - Fuzzing: fuzzing.md
  - Search a service:
      - First search: explore.md
      - From a finding to a green CI: first-finding.md
      - Databases and other servers: systems.md
      - Results and promises: promises.md
      - Run a search in CI: ci.md
      - Bugs found in real programs: found-bugs.md
  - What is simulated:
      - Shared storage: storage.md
      - Entry formats: interoperability.md
      - Schema evolution: pulsar-schemas.md
      - External schemas (PIP-420): external-schemas.md
      - Kafka: kafka.md
      - Pulsar: pulsar.md
      - Transactions and the LSO: transactions.md
      - Replication: replication.md
      - The controller quorum: quorum.md
      - Share groups: share-groups.md
      - Streams groups: streams-groups.md
      - The schema registry: schemas.md
      - Security: security.md
      - What is missing or differs: differences.md
  - Reference:
      - Glossary: glossary.md
      - Controlling a cluster:
          - Fixtures: fixtures.md
          - Configuration: configuration.md
          - The diagnosis: reference/diagnosis.md
          - The control API: control-api.md
          - Control functions: control-functions.md
      - Searches:
          - Explore: reference/explore.md
          - The oracle and promises: reference/oracle.md
          - Processes: reference/processes.md
          - Peers: reference/peers.md
          - Steps and findings: reference/findings.md
          - The librdkafka model: rdkafka.md
          - The history checker: history-checker.md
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
      - Compatibility: releases.md
      - Changelog: changelog.md
  - Development:
      - Architecture: architecture.md
      - Design reasons: design-reasons.md
      - Contributing: contributing.md
      - Checks: checks.md
      - Client test suites: clients.md
      - Benchmarks: benchmarks.md
      - Bug bank: bug-bank.md
