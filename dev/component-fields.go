// Adds the fields of a component's configuration in one minor of Kubernetes to a file that the cluster file's "kubelet:" or
// "kubeProxy:" is checked against. Once for each new minor, in an empty folder with a copy of this file:
//
//	go mod init fields && go get k8s.io/kubelet@v0.37.2 k8s.io/kube-proxy@v0.37.2 && go mod tidy
//	go run component-fields.go kubelet 37 .../model/src/main/resources/dev/mainstay/model/components/kubelet-fields.txt
//	go run component-fields.go kube-proxy 37 .../model/src/main/resources/dev/mainstay/model/kube-proxy-fields.txt
//
// Where the file does not exist, it is begun with the oldest supported minor.
package main

import (
	"encoding/json"
	"log"
	"os"
	"reflect"
	"sort"
	"strings"

	proxy "k8s.io/kube-proxy/config/v1alpha1"
	kubelet "k8s.io/kubelet/config/v1beta1"
)

var configurations = map[string]reflect.Type{
	"kubelet":    reflect.TypeFor[kubelet.KubeletConfiguration](),
	"kube-proxy": reflect.TypeFor[proxy.KubeProxyConfiguration](),
}

var unmarshaler = reflect.TypeFor[json.Unmarshaler]()

func walk(path string, t reflect.Type, types map[string]string) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if reflect.PointerTo(t).Implements(unmarshaler) {
		types[path] = strings.ToLower(t.Name())
		return
	}
	switch t.Kind() {
	case reflect.Struct:
		if path != "" {
			types[path] = "object"
		}
		for i := 0; i < t.NumField(); i++ {
			field := t.Field(i)
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if name == "" && field.Anonymous {
				walk(path, field.Type, types)
			} else if name != "" && name != "-" {
				walk(strings.TrimPrefix(path+"."+name, "."), field.Type, types)
			}
		}
	case reflect.Map:
		types[path] = "map"
		walk(path+".*", t.Elem(), types)
	case reflect.Slice:
		types[path] = "list"
		walk(path+"[]", t.Elem(), types)
	default:
		types[path] = t.Kind().String()
	}
}

func main() {
	component, minor, file := os.Args[1], os.Args[2], os.Args[3]
	types := map[string]string{}
	walk("", configurations[component], types)
	old, err := os.ReadFile(file)
	lines := strings.Fields(strings.ReplaceAll(string(old), " ", "\x00"))
	for i, line := range lines {
		words := strings.Split(line, "\x00")
		if types[words[0]] != words[1] {
			log.Fatalf("%s was %s and is %q in 1.%s: teach ConfigurationFields about it", words[0], words[1], types[words[0]], minor)
		}
		delete(types, words[0])
		lines[i] = strings.Join(words, " ")
	}
	for path, kind := range types {
		if err == nil {
			kind += " " + minor
		}
		lines = append(lines, path+" "+kind)
	}
	sort.Strings(lines)
	if err := os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o644); err != nil {
		log.Fatal(err)
	}
}
