// The part of wavetank/process.h that keeps programs of earlier releases compiling. Only that header includes
// it.
#pragma once

WAVETANK_BIND_ONLY(wavetank::sim::ProcessOptions, &wavetank::sim::ProcessOptions::environment,
                   &wavetank::sim::ProcessOptions::files, &wavetank::sim::ProcessOptions::faults,
                   &wavetank::sim::ProcessOptions::restarts, &wavetank::sim::ProcessOptions::restart_delay,
                   &wavetank::sim::ProcessOptions::grace_period, &wavetank::sim::ProcessOptions::stall,
                   &wavetank::sim::ProcessOptions::slowness, &wavetank::sim::ProcessOptions::outside_ports,
                   &wavetank::sim::ProcessOptions::outside_timeout,
                   &wavetank::sim::ProcessOptions::spin_limit, &wavetank::sim::ProcessOptions::snapshot);
