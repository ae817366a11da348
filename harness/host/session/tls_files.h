// Where clients find the certificates that a cluster has made for itself: a folder of its own, gone with it.
#pragma once

#include <memory>
#include <string>

#include "harness/host/gateway/certificates.h"

namespace wt::harness {

class TlsFiles {
 public:
  // In the folder for temporary files. Removes there what killed processes have left, for there is a key in
  // it.
  static StatusOr<std::unique_ptr<TlsFiles>> write(const Certificates& certificates);
  TlsFiles(const TlsFiles&) = delete;
  TlsFiles& operator=(const TlsFiles&) = delete;
  ~TlsFiles();

  std::string ca() const { return folder_ + "/ca.pem"; }
  // Certificate and key in one file, as Java takes them, too.
  std::string client() const { return folder_ + "/client.pem"; }

 private:
  TlsFiles(std::string folder, int lock) : folder_(std::move(folder)), lock_(lock) {}
  std::string folder_;
  int lock_;  // held on the folder as long as it is in use
};

}  // namespace wt::harness
