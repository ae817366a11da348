# Debian has no package of Pulsar's C++ client, so the clients and the compiler come from conda-forge.
channels: [conda-forge]
dependencies: [gxx, cmake, ninja, pkg-config, librdkafka, libpulsar=4.1, catch2=3, rapidcheck, libboost-headers]
