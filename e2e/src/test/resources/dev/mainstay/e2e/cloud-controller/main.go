// A cloud controller manager for the end-to-end tests. Its cloud has an instance for every node.
package main

import (
	"context"
	"io"
	"os"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	cloudprovider "k8s.io/cloud-provider"
	"k8s.io/cloud-provider/api"
	"k8s.io/cloud-provider/app"
	"k8s.io/cloud-provider/app/config"
	"k8s.io/cloud-provider/names"
	"k8s.io/cloud-provider/options"
	"k8s.io/component-base/cli"
	"k8s.io/component-base/cli/flag"
	"k8s.io/klog/v2"
)

const name = "example"

type cloud struct{}

func (cloud) Initialize(cloudprovider.ControllerClientBuilder, <-chan struct{}) {}
func (cloud) LoadBalancer() (cloudprovider.LoadBalancer, bool)                  { return nil, false }
func (cloud) Instances() (cloudprovider.Instances, bool)                        { return nil, false }
func (c cloud) InstancesV2() (cloudprovider.InstancesV2, bool)                  { return c, true }
func (cloud) Zones() (cloudprovider.Zones, bool)                                { return nil, false }
func (cloud) Clusters() (cloudprovider.Clusters, bool)                          { return nil, false }
func (cloud) Routes() (cloudprovider.Routes, bool)                              { return nil, false }
func (cloud) ProviderName() string                                              { return name }
func (cloud) HasClusterID() bool                                                { return true }
func (cloud) InstanceExists(context.Context, *v1.Node) (bool, error)            { return true, nil }
func (cloud) InstanceShutdown(context.Context, *v1.Node) (bool, error)          { return false, nil }

// InstanceMetadata derives the instance type from the provider ID that the kubelet registered, so
// that a test can see which ID the controller received.
func (cloud) InstanceMetadata(_ context.Context, node *v1.Node) (*cloudprovider.InstanceMetadata, error) {
	id, instanceType := node.Spec.ProviderID, "found-by-id"
	if id == "" {
		id, instanceType = name+"://"+node.Name, "found-by-name"
	}
	// As in a public cloud, the instance also has an address and a name that its host does not know.
	internal := node.Annotations[api.AnnotationAlphaProvidedIPAddr]
	suffix := internal[strings.LastIndex(internal, ".")+1:]
	return &cloudprovider.InstanceMetadata{
		ProviderID:   id,
		InstanceType: instanceType,
		Region:       "playground",
		Zone:         "playground-a",
		NodeAddresses: []v1.NodeAddress{
			{Type: v1.NodeInternalIP, Address: internal},
			{Type: v1.NodeExternalIP, Address: "203.0.113." + suffix},
			{Type: v1.NodeInternalDNS, Address: "instance-" + suffix + ".cloud.example"},
			{Type: v1.NodeHostName, Address: node.Name},
		},
	}, nil
}

func main() {
	cloudprovider.RegisterCloudProvider(name, func(io.Reader) (cloudprovider.Interface, error) { return cloud{}, nil })
	settings, err := options.NewCloudControllerManagerOptions()
	if err != nil {
		klog.Fatal(err)
	}
	os.Exit(cli.Run(app.NewCloudControllerManagerCommand(
		settings,
		func(*config.CompletedConfig) cloudprovider.Interface { return cloud{} },
		app.DefaultInitFuncConstructors,
		names.CCMControllerAliases(),
		flag.NamedFlagSets{},
		wait.NeverStop)))
}
