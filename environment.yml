# The tools and libraries that ./dev takes where the system's are missing or too old. `./dev current` tests the newest ones.
channels:
  - conda-forge
  - nodefaults
dependencies:
  - gcc >=12
  - gxx >=12
  - binutils
  - cmake >=3.25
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
  - python 3.12.*  # The tests' clients get wheels for a new Python only after a while.
