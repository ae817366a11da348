# The simulation, bottom layer first (docs/architecture.md). Who may include whom is a rule of tests/source.
wt_library(core FOLDERS kernel faults formats network metadata objects ledgers
           LINK absl::flat_hash_map OpenSSL::Crypto PkgConfig::lz4 PkgConfig::xxhash PkgConfig::zstd
                ${WT_SNAPPY} ZLIB::ZLIB)
wt_library(broker FOLDERS config stream controller broker DEPS core)
wt_library(kafka FOLDERS kafka DEPS broker LINK re2)
wt_library(registry FOLDERS registry DEPS broker LINK re2)
wt_library(pulsar FOLDERS pulsar DEPS registry)
wt_library(cluster FOLDERS clients cluster DEPS kafka pulsar)
