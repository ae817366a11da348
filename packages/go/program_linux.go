package wavetank

import (
	"bytes"
	"compress/gzip"
	"debug/elf"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
)

//go:embed program.gz
var packed []byte

// ownProgram unpacks into the first folder that allows it. Containers often have no home folder, and hardened
// machines mount folders with noexec.
var ownProgram = sync.OnceValues(func() (string, error) {
	if !fitsProcessor() {
		return "", errNoProgram
	}
	folders := []string{filepath.Join(os.TempDir(), fmt.Sprintf("wavetank-%d", os.Geteuid()))}
	if cache, err := os.UserCacheDir(); err == nil {
		folders = append([]string{filepath.Join(cache, "wavetank")}, folders...)
	}
	var failures []error
	for _, folder := range folders {
		path, err := programIn(folder)
		if err == nil {
			return path, nil
		}
		failures = append(failures, err)
	}
	return "", fmt.Errorf("cannot unpack the program; name an installed one in WAVETANK_PROGRAM: %w", errors.Join(failures...))
})

// fitsProcessor reads the ELF header, because the sources of the module are the same for every architecture.
func fitsProcessor() bool {
	var header elf.Header64
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil || binary.Read(reader, binary.LittleEndian, &header) != nil {
		return false
	}
	processors := map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}
	return processors[elf.Machine(header.Machine)] == runtime.GOARCH
}

func programIn(folder string) (string, error) {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}
	// Another user could have put a program of that name into a shared temporary folder.
	var status syscall.Stat_t
	if err := syscall.Lstat(folder, &status); err != nil || int(status.Uid) != os.Geteuid() {
		return "", fmt.Errorf("%s does not belong to this user", folder)
	}
	// The trailer of gzip has the checksum and the size. Hashing megabytes would take longer than starting a cluster.
	path := filepath.Join(folder, fmt.Sprintf("wavetank-%x", packed[len(packed)-8:]))
	if _, err := os.Stat(path); err != nil {
		if err := unpack(folder, path); err != nil {
			return "", err
		}
	}
	const mayExecute = 1
	if err := syscall.Access(path, mayExecute); err != nil {
		return "", fmt.Errorf("%s cannot be executed: %w", path, err)
	}
	return path, nil
}

// unpack writes the whole file or none, because tests of several packages may come here at the same time.
func unpack(folder, path string) error {
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return err
	}
	// A process that a parallel test starts meanwhile would inherit the open file, which could then not be run.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	file, err := os.CreateTemp(folder, "new")
	if err != nil {
		return err
	}
	_, err = io.Copy(file, reader)
	if closing := file.Close(); err == nil {
		err = closing
	}
	if err == nil {
		err = os.Chmod(file.Name(), 0o700)
	}
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		os.Remove(file.Name())
	}
	return err
}

// isInTestRun looks for the path that only `wavetank test` has.
func isInTestRun() bool {
	return syscall.Access("/proc/wavetank", syscall.F_OK) == nil
}
