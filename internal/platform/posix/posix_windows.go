package posix

import (
	"errors"
	"os"
	"syscall"
)

var errWindows = errors.New("the local fleet does not run on Windows: use the Linux build in WSL, or an existing hub")

func Supported() error                 { return errWindows }
func Kill(int, syscall.Signal) error   { return errWindows }
func Lock(*os.File) error              { return errWindows }
func TryLock(*os.File) error           { return errWindows }
func SetNonblock(*os.File) error       { return errors.ErrUnsupported }
func NewGroup() *syscall.SysProcAttr   { return nil }
func NewSession() *syscall.SysProcAttr { return nil }
