package wavetank

import (
	"fmt"
	"os"
	"runtime"
)

// Program is the path of the native program that comes with this package, unpacked once into the user's cache; or of the
// one that WAVETANK_PROGRAM names.
func Program() (string, error) {
	if named := os.Getenv("WAVETANK_PROGRAM"); named != "" {
		return named, nil
	}
	return ownProgram()
}

var errNoProgram = fmt.Errorf("this package has no program for %s on %s; start the container image and set WAVETANK_ATTACH",
	runtime.GOOS, runtime.GOARCH)
