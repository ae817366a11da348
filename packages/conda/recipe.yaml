# The program and the libraries as a conda package. `./dev conda` builds it with rattler-build.
context:
  version: 0.10.0

package:
  name: wavetank
  version: ${{ version }}

source:
  path: ../..

build:
  skip: not linux
  script:
    - cmake $CMAKE_ARGS -G Ninja -B build -DCMAKE_INSTALL_PREFIX="$PREFIX" -DCMAKE_INSTALL_LIBDIR=lib
      -DCMAKE_BUILD_TYPE=Release -DWT_TESTS=OFF
    - cmake --build build --parallel ${{ env.get("WT_JOBS", default="$CPU_COUNT") }}
    - cmake --install build --strip

requirements:
  build:
    - ${{ compiler("c") }}
    - ${{ compiler("cxx") }}
    - ${{ stdlib("c") }}
    - cmake >=4.4
    - ninja
    - pkg-config
    - libprotobuf
  host:
    - cli11
    - libabseil
    - libboost-devel
    - libprotobuf
    - librdkafka
    - lz4-c
    - openssl
    - re2
    - snappy
    - xxhash
    - zlib
    - zstd
  ignore_run_exports:
    from_package:  # Only their headers are used.
      - libboost-devel
      - librdkafka
  run_exports:  # The soname has the minor version.
    - ${{ pin_subpackage("wavetank", upper_bound="x.x") }}

tests:
  - package_contents:
      bin: [wavetank]
      lib: [wavetank, wavetank-c]
      include: [wavetank/cluster.h]
      files: [lib/cmake/wavetank/wavetankConfig.cmake]
  - script:
      - wavetank version | grep -F " ${{ version }}"
      - wavetank demo --once

about:
  summary: A deterministic Kafka and Pulsar cluster for tests
  license: Apache-2.0
  license_file: LICENSE
