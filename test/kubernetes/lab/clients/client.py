"""Lists, watches and runs a command, with nothing but the kubeconfig."""
from kubernetes import client, config, watch
from kubernetes.stream import stream

config.load_kube_config()
api = client.CoreV1Api()
print("list", *[pod.metadata.name for pod in api.list_namespaced_pod("shop").items])
print("watch", next(watch.Watch().stream(api.list_namespaced_pod, "shop", resource_version="0"))["type"])
# The kubelet of the tests speaks only this version.
api.api_client.set_default_header("sec-websocket-protocol", "v4.channel.k8s.io")
print("exec", stream(api.connect_get_namespaced_pod_exec, "web", "shop", command=["echo", "hello"], stdout=True))
