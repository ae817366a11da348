# The tools and libraries that ./dev takes where the system's are missing or too old. `./dev current` tests the newest ones.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gcc >=16
  - gxx >=16
  - binutils
  - cmake >=4.4
  - ninja
  - make
  - pkg-config
  - libboost-devel >=1.81
  - libabseil >=20220623
  - libprotobuf >=3.19
  - openssl >=3
  - zstd
  - lz4-c
  - snappy
  - zlib
  - xxhash >=0.8
  - cli11
  - re2
  - librdkafka
  - catch2 >=2.13
  - gtest
  - rapidcheck
  - benchmark
  - curl
  - python 3.14.*  # as in .python-version: pulsar-client has no wheel for 3.15
