// The part of wavetank/types.h that keeps programs of earlier releases compiling. Only that header includes
// it.
#pragma once

namespace wavetank {
inline namespace v1 {

namespace detail {
WAVETANK_API bool has_same_content(const TopicRecord& one, const TopicRecord& other);
}  // namespace detail

// These are templates, so that a program's own operators take precedence.
template <class = void>
bool operator==(const TopicRecord& one, const TopicRecord& other) {
  return detail::has_same_content(one, other);
}
template <class = void>
bool operator!=(const TopicRecord& one, const TopicRecord& other) {
  return !detail::has_same_content(one, other);
}

}  // namespace v1
}  // namespace wavetank

WAVETANK_BIND_ONLY(wavetank::TopicSpec, &wavetank::TopicSpec::partitions,
                   &wavetank::TopicSpec::replication_factor, &wavetank::TopicSpec::configs);
WAVETANK_BIND_ONLY(wavetank::Request, &wavetank::Request::number, &wavetank::Request::time,
                   &wavetank::Request::broker, &wavetank::Request::connection, &wavetank::Request::api_key,
                   &wavetank::Request::api, &wavetank::Request::version, &wavetank::Request::client_id,
                   &wavetank::Request::topic, &wavetank::Request::partition, &wavetank::Request::group,
                   &wavetank::Request::transactional_id);
WAVETANK_BIND_ONLY(wavetank::Options, &wavetank::Options::seed, &wavetank::Options::brokers,
                   &wavetank::Options::first_broker_id, &wavetank::Options::clock, &wavetank::Options::rate,
                   &wavetank::Options::drive, &wavetank::Options::ports, &wavetank::Options::listen,
                   &wavetank::Options::advertise, &wavetank::Options::recording,
                   &wavetank::Options::security_protocol, &wavetank::Options::sasl_mechanisms,
                   &wavetank::Options::sasl_users, &wavetank::Options::sasl_session_lifetime,
                   &wavetank::Options::tls, &wavetank::Options::default_partitions,
                   &wavetank::Options::default_replication_factor, &wavetank::Options::auto_create_topics,
                   &wavetank::Options::log_kind, &wavetank::Options::single_replica, &wavetank::Options::ursa,
                   &wavetank::Options::strict_entry_format, &wavetank::Options::kept_bytes,
                   &wavetank::Options::crash_by_session, &wavetank::Options::real_delays,
                   &wavetank::Options::profile, &wavetank::Options::features, &wavetank::Options::cluster_id,
                   &wavetank::Options::advertise_only_implemented, &wavetank::Options::broker_configs,
                   &wavetank::Options::topics, &wavetank::Options::timeline,
                   &wavetank::Options::print_timeouts, &wavetank::Options::strict,
                   &wavetank::Options::config_files, &wavetank::Options::storage_profile,
                   &wavetank::Options::bookies, &wavetank::Options::write_quorum,
                   &wavetank::Options::ack_quorum, &wavetank::Options::max_offload_lag_bytes,
                   &wavetank::Options::start_stopped, &wavetank::Options::controllers,
                   &wavetank::Options::load, &wavetank::Options::shift_timestamps);
