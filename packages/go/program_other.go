//go:build !linux

package wavetank

import (
	"debug/macho"
	"os"
	"path/filepath"
)

// ownProgram looks on PATH for a program for macOS, which the package lacks. A file of that name may also be the script
// of another package.
func ownProgram() (string, error) {
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		if !filepath.IsAbs(folder) {
			continue
		}
		path := filepath.Join(folder, "wavetank")
		if file, err := macho.Open(path); err == nil {
			return path, file.Close()
		}
	}
	return "", errNoProgram
}

func isInTestRun() bool {
	return false
}
