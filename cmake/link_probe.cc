// Calls each library, so that WavetankLinking.cmake learns before the long build whether they link. It is
// never run.
#include <absl/status/status.h>
#include <lz4frame.h>
#include <openssl/ssl.h>
#include <re2/re2.h>
#include <snappy-c.h>
#include <xxhash.h>
#include <zlib.h>
#include <zstd.h>
#ifdef WT_WITH_PROTOBUF
#include <google/protobuf/stubs/common.h>
#endif

int main(int /*count*/, char** words) {
#ifdef WT_WITH_PROTOBUF
  google::protobuf::ShutdownProtobufLibrary();
#endif
  SSL_CTX_free(SSL_CTX_new(TLS_method()));
  ZSTD_freeCCtx(ZSTD_createCCtx());
  ZSTD_freeDCtx(ZSTD_createDCtx());
  const std::size_t sum = LZ4F_compressBound(1, nullptr) + snappy_max_compressed_length(1) +
                          XXH3_64bits(words[0], 1) + deflateEnd(nullptr) + inflateEnd(nullptr);
  return RE2::FullMatch(absl::UnknownError(words[0]).ToString(), std::to_string(sum)) ? 0 : 1;
}
