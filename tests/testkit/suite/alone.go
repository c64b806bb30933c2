package suite

import (
	"flag"
	"path"
	"reflect"
	"runtime"
	"testing"
)

// Alone gives the tests of a package the flag -alone, which runs only this one. A target of the Makefile
// can then run a test with other sizes or seeds, and need not know its name:
//
//	var _ = suite.Alone(TestRandomStates)
func Alone(test func(*testing.T)) struct{} {
	name := path.Ext(runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name())[1:]
	flag.BoolFunc("alone", "run only "+name, func(string) error { return flag.Set("test.run", "^"+name+"$") })
	return struct{}{}
}
