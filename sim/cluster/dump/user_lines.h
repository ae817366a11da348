// The lines with which `serve --data` keeps client quotas and SCRAM users.
#pragma once

#include <optional>
#include <string>

#include "sim/cluster/cluster.h"
#include "sim/cluster/dump/lines.h"

namespace wt::cluster::dump {

// It leaves out the credentials that the options give, so that the next start can give others.
void append_user_lines(std::string& text, const Cluster& cluster);

ScramUserLine scram_user_line(const controller::ScramUser& user,
                              const controller::ScramCredential& credential);

// These return nothing for a field that cannot be decoded.
std::optional<controller::AlterClientQuotas> quota_request(const QuotaLine& line);
std::optional<controller::AlterUserScram> scram_request(const ScramUserLine& line);

}  // namespace wt::cluster::dump
