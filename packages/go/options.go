package wavetank

import (
	"fmt"
	"strconv"
)

// An Option of Start: more arguments of `wavetank serve`.
type Option []string

// Topics to begin with: names, with the number of partitions where it is not 1, such as "totals:3".
func Topics(names ...string) Option {
	var option Option
	for _, name := range names {
		option = append(option, "--topic", name)
	}
	return option
}

// Brokers says how many there are; 3 by default.
func Brokers(count int) Option { return Option{"--brokers", strconv.Itoa(count)} }

// Frozen lets time stand still until Advance.
func Frozen() Option { return Option{"--clock", "frozen"} }

// Rate says how much faster than usual time flows.
func Rate(rate float64) Option { return Option{"--rate", strconv.FormatFloat(rate, 'f', -1, 64)} }

// Seed of everything random.
func Seed(seed uint64) Option { return Option{"--seed", strconv.FormatUint(seed, 10)} }

// Setting of the brokers, as in server.properties.
func Setting(name, value string) Option { return Option{"--set", name + "=" + value} }

// Config reads a server.properties or a broker.conf, which Setting overrides.
func Config(file string) Option { return Option{"--config", file} }

// Strict makes a warning, such as one about a setting without effect, fail the test.
func Strict() Option { return Option{"--strict"} }

// Replicated keeps a copy of the data on each replica, so that records can be lost. It closes Pulsar's ports, and
// PulsarURL and AdminURL are then empty.
func Replicated() Option { return Option{"--log-kind", "replicated"} }

// Controllers sets the number of controllers. More than one form a KRaft quorum.
func Controllers(count int) Option { return Option{"--controllers", fmt.Sprint(count)} }

// Load starts the cluster with the data of dumps or outputs of `kcat -J`.
func Load(files ...string) Option {
	var option Option
	for _, file := range files {
		option = append(option, "--load", file)
	}
	return option
}

// ShiftTimestamps gives the newest record of each file of Load the present time, and moves the others with it.
func ShiftTimestamps() Option { return Option{"--shift-timestamps"} }

// Record writes the recording to a file, for `wavetank replay`.
func Record(file string) Option { return Option{"--record", file} }

// Arguments are more arguments of `wavetank serve`.
func Arguments(arguments ...string) Option { return arguments }
