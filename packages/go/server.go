package wavetank

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
)

// A server is a process of `wavetank serve`. It needs no goroutine until awaitReady is called, so a leak checker
// that runs between tests finds nothing of a spare.
type server struct {
	process   *exec.Cmd
	readyLine func() ([]byte, error)
	stderr    io.Reader
	// Closing it ends the WebAssembly module's host, and any server on Windows, which has no SIGTERM.
	input io.Closer
	// It is nil before awaitReady, and is closed at the end of standard error.
	stderrEnded chan struct{}
}

// A launch is everything that a server is started with.
type launch struct {
	command     []string
	options     []string
	environment []string
	directory   string
}

func newLaunch(command []string, options []Option) launch {
	planned := launch{command: command, environment: os.Environ()}
	for _, option := range options {
		planned.options = append(planned.options, option...)
	}
	// A directory that was deleted has no name. It stays empty then, which rules out a spare.
	planned.directory, _ = os.Getwd()
	return planned
}

func (planned launch) isWasm() bool { return len(planned.command) > 1 }

// start runs the server in that directory, or in the present one if it is empty.
func (planned launch) start(directory string) (*server, error) {
	process := exec.Command(planned.command[0], planned.command[1:]...)
	process.Args = append(append(process.Args, "serve", "--exit-with-parent"), planned.options...)
	process.Env, process.Dir = planned.environment, directory
	started := &server{process: process}
	stdout, err := process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	started.readyLine = sync.OnceValues(func() ([]byte, error) { return bufio.NewReader(stdout).ReadBytes('\n') })
	if started.stderr, err = process.StderrPipe(); err != nil {
		return nil, err
	}
	if planned.isWasm() || runtime.GOOS == "windows" {
		process.Env = append(process.Env, "WAVETANK_STOP_ON_INPUT=1")
		if started.input, err = process.StdinPipe(); err != nil {
			return nil, err
		}
	}
	if err := process.Start(); err != nil {
		return nil, err
	}
	return started, nil
}

// awaitReady returns the ready line, and from then on copies standard error to errors.
func (server *server) awaitReady(errors io.Writer) ([]byte, error) {
	server.stderrEnded = make(chan struct{})
	go func() {
		defer close(server.stderrEnded)
		io.Copy(errors, server.stderr)
	}()
	return server.readyLine()
}

// stop returns when the process has ended. It may be called again.
func (server *server) stop() {
	if server.input != nil {
		server.input.Close()
	} else {
		server.process.Process.Signal(syscall.SIGTERM)
	}
	server.wait()
}

func (server *server) kill() {
	server.process.Process.Kill()
	server.wait()
}

func (server *server) wait() {
	if server.stderrEnded != nil {
		<-server.stderrEnded
	}
	server.process.Wait()
}
