package wavetank

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
)

//go:embed engine
var engineFiles embed.FS

// command returns the native program's path alone, or else Node and the arguments that start the WebAssembly module.
func command() ([]string, error) {
	engine := os.Getenv("WAVETANK_ENGINE")
	if os.Getenv("WAVETANK_PROGRAM") != "" {
		engine = "native"
	}
	if engine != "" && engine != "native" && engine != "wasm" {
		return nil, fmt.Errorf("WAVETANK_ENGINE is '%s'; set it to native or wasm", engine)
	}
	if engine != "wasm" {
		if program, err := Program(); engine == "native" || !needsModule() {
			return []string{program}, err
		}
	}
	folder, err := wasmFolder()
	if err != nil {
		return nil, err
	}
	node, err := exec.LookPath("node")
	if err != nil {
		return nil, errors.New("the cluster runs as WebAssembly here, which needs Node; install Node 26 or later, so that `node` is on PATH")
	}
	return []string{node, filepath.Join(folder, "main.js")}, nil
}

// needsModule reports whether the native program is missing or cannot start, as on Alpine or with an old glibc.
var needsModule = sync.OnceValue(func() bool {
	program, err := ownProgram()
	if _, absent := fs.Stat(engineFiles, "engine/wasm.zip"); absent != nil {
		// Without a fallback, the program's own failure says most.
		return errors.Is(err, errNoProgram)
	}
	return err != nil || exec.Command(program, "version").Run() != nil
})

// wasmFolder unpacks into the user's cache. Without one it takes a new temporary folder, which no other user can have
// prepared.
var wasmFolder = sync.OnceValues(func() (string, error) {
	archive, err := engineFiles.ReadFile("engine/wasm.zip")
	if err != nil {
		return "", fmt.Errorf("the package was made without the WebAssembly module, and %w", errNoProgram)
	}
	cache, err := os.UserCacheDir()
	if err != nil || os.MkdirAll(filepath.Join(cache, "wavetank"), 0o700) != nil {
		return unzip(archive, "")
	}
	sum := sha256.Sum256(archive)
	folder := filepath.Join(cache, "wavetank", fmt.Sprintf("wasm-%x", sum[:8]))
	if _, err := os.Stat(folder); err == nil {
		return folder, nil
	}
	fresh, err := unzip(archive, filepath.Dir(folder))
	if err != nil {
		return unzip(archive, "")
	}
	// The tests of another package may have been faster.
	if os.Rename(fresh, folder) != nil {
		os.RemoveAll(fresh)
	}
	return folder, nil
})

// unzip returns a new folder below parent.
func unzip(archive []byte, parent string) (string, error) {
	reader, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return "", err
	}
	folder, err := os.MkdirTemp(parent, "wavetank-wasm")
	if err != nil {
		return "", fmt.Errorf("cannot unpack the WebAssembly module: %w", err)
	}
	for _, file := range reader.File {
		content, err := fs.ReadFile(reader, file.Name)
		if err == nil {
			err = os.WriteFile(filepath.Join(folder, file.Name), content, 0o600)
		}
		if err != nil {
			os.RemoveAll(folder)
			return "", fmt.Errorf("cannot unpack the WebAssembly module: %w", err)
		}
	}
	return folder, nil
}
