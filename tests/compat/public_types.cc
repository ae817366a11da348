// Compiled for its debug information, from which layout.py reads the layout of every public type. A test
// checks that no public header is missing here.
#include "wavetank/api_values.h"
#include "wavetank/campaign.h"
#include "wavetank/cluster.h"
#include "wavetank/frameworks.h"
#include "wavetank/incidents.h"
#include "wavetank/peers.h"
#include "wavetank/process.h"
#include "wavetank/scenario.h"
#include "wavetank/types.h"
#include "wavetank/wavetank.h"
