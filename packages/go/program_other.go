//go:build !linux

package wavetank

func ownProgram() (string, error) {
	return "", errNoProgram
}

func isInTestRun() bool {
	return false
}
