/** A valid pod, from which a strategic merge by Kustomize drops a port and an alias. */
export const REPEATING_POD = {
  containers: [
    { name: 'web', image: 'web', ports: ['http', 'metrics'].map((name) => ({ name, containerPort: 8080 })) },
  ],
  hostAliases: ['db', 'ldap'].map((name) => ({ ip: '192.0.2.1', hostnames: [name] })),
};
