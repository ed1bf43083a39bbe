apiVersion: v1
items:
- apiVersion: v1
  kind: Secret
  metadata:
    annotations:
      meta.helm.sh/release-name: muster
      meta.helm.sh/release-namespace: muster
      muster.internal/guarded: muster/muster
    creationTimestamp: "2027-01-10T07:44:49Z"
    labels:
      app.kubernetes.io/instance: muster
      app.kubernetes.io/managed-by: Helm
      app.kubernetes.io/name: muster
      app.kubernetes.io/version: 0.14.0
      helm.sh/chart: muster-0.14.0
    name: muster-guard
    namespace: muster
    resourceVersion: "294"
    uid: 20fb8c14-1260-4b47-86ed-81369971c162
  type: Opaque
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  metadata:
    annotations:
      meta.helm.sh/release-name: muster
      meta.helm.sh/release-namespace: muster
    creationTimestamp: "2027-01-10T07:44:50Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
    name: muster-guard
    resourceVersion: "314"
    uid: f89670cb-9cfd-4ff5-a207-503f69a8926e
  spec:
    failurePolicy: Fail
    matchConditions:
    - expression: request.userInfo.username.startsWith('system:serviceaccount:muster-sessions:')
        || request.userInfo.?groups.orValue([]).exists(group, group.contains('session:signin-'))
      name: session-of-muster
    matchConstraints:
      matchPolicy: Equivalent
      namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: muster
      objectSelector: {}
      resourceRules:
      - apiGroups:
        - ""
        apiVersions:
        - v1
        operations:
        - CREATE
        - UPDATE
        - DELETE
        resources:
        - secrets
        scope: '*'
      - apiGroups:
        - ""
        apiVersions:
        - v1
        operations:
        - DELETE
        resources:
        - namespaces
        scope: '*'
      - apiGroups:
        - apps
        apiVersions:
        - v1
        operations:
        - UPDATE
        - DELETE
        resources:
        - deployments
        - deployments/scale
        scope: '*'
    validations:
    - expression: variables.hook != 'pre-delete' && variables.status != 'uninstalling'
      message: helm uninstall through Muster would cut its own connection half way,
        and leave sessions valid. Nothing was deleted. To retire the cluster, follow
        "Remove a cluster" in docs/sign-in/operate.md
    - expression: '!variables.changes || variables.next.cluster == variables.installed.cluster'
      messageExpression: '''this cluster is '' + variables.installed.cluster + '',
        but the values are those of '' + string(variables.next.cluster) + ''. Muster
        runs as before. Check --kube-context and --values'' + (variables.hook == ''pre-rollback''
        ? variables.afterRollback : variables.afterWrongFile)'
    - expression: '!variables.changes || variables.next.authServer == ''true'' ||
        (variables.hook == ''pre-upgrade'' && variables.next.authServer == ''false'')'
      messageExpression: '''these values would remove the auth server, through which
        you reach this cluster. Nothing was changed'' + (variables.hook == ''pre-rollback''
        ? variables.afterRollback : ''. Pass all files of values, with kubernetes.authServer.enabled:
        true, or set it to false if you mean that'')'
    - expression: variables.hook != 'pre-upgrade' || variables.next.impersonate !=
        ''
      message: 'these values would turn off auth.impersonate, on which your access
        to this cluster may depend. Nothing was changed. Pass all files of values,
        with auth.impersonate: true, or set it to false if you mean that'
    - expression: variables.hook != 'pre-upgrade' || variables.next.rollingUpdate
        != ''
      message: 'these values would turn off kubernetes.rollingUpdate, on which your
        access to this cluster may depend. Nothing was changed. Pass all files of
        values, with kubernetes.rollingUpdate: true, or set it to false if you mean
        that'
    - expression: '!variables.changes || variables.next.authServer != ''true'' ||
        variables.installed.roles == '''' || (variables.next.roles != '''' && (!(''cluster-admin''
        in variables.installed.roles.split('','')) || ''cluster-admin'' in variables.next.roles.split('','')))'
      messageExpression: '''these values would take roles out of auth.grantableRoles,
        which is ['' + variables.installed.roles + ''], and nobody could undo that
        through Muster. Nothing was changed'' + (variables.hook == ''pre-rollback''
        ? variables.afterRollback : ''. Pass all files of values, or add --no-hooks
        if you mean that'')'
    - expression: '!variables.changes || variables.next.name == variables.installed.name'
      messageExpression: '''these values would replace the Deployment '' + variables.installed.name
        + '', through which you reach this cluster. Nothing was changed. Keep nameOverride
        and fullnameOverride as they are'' + variables.afterRollback'
    - expression: 'variables.changes ? variables.next.replicas != ''0'' : !variables.isDeployment
        || (request.operation == ''UPDATE'' && object.?spec.?replicas.orValue(0) >
        0)'
      messageExpression: '''you reach this cluster through the pod of Muster, and
        could not start it again. To restart it, use kubectl rollout restart. To retire
        the cluster, follow "Remove a cluster" in docs/sign-in/operate.md'' + variables.afterRollback'
    - expression: request.resource.resource != 'namespaces'
      message: you reach this cluster through the pod in this namespace, and sessions
        would stay valid without it. To retire the cluster, follow "Remove a cluster"
        in docs/sign-in/operate.md
    - expression: request.resource.resource != 'secrets' || request.operation != 'DELETE'
        || !(oldObject.metadata.name in ["muster"])
      message: you reach this cluster through the pod of Muster, which needs this
        Secret. To change it, use helm upgrade or kubectl apply
    - expression: variables.status != 'superseded' || oldObject.metadata.?labels.?status.orValue('')
        != 'failed'
      message: a revision that has failed keeps that status, so that Helm does not
        roll back to it
    variables:
    - expression: '{"authServer":"true","cluster":"store of the mesh acme","impersonate":"true","name":"muster","replicas":"1","roles":"muster-view,cluster-admin","rollingUpdate":"true"}'
      name: installed
    - expression: 'request.operation == ''CREATE'' && object.metadata.?name.orValue('''').startsWith(''muster-guard-pre-'')
        ? object.metadata.?annotations[?''helm.sh/hook''].orValue('''') : '''''
      name: hook
    - expression: variables.hook in ['pre-upgrade', 'pre-rollback']
      name: changes
    - expression: object.metadata.annotations
      name: next
    - expression: 'variables.hook != ''pre-rollback'' ? '''' : ''. Choose another
        revision, after you have cleared this attempt: kubectl delete secret --namespace
        muster --selector owner=helm,name=muster,status=pending-rollback'''
      name: afterRollback
    - expression: string(variables.next.cluster).split(' ')[0]
      name: otherId
    - expression: '''. Helm has stored these values here in a failed revision. Delete
        it: "kubectl delete secret --context store --namespace muster --selector owner=helm,name=muster,status=failed,version=''
        + string(variables.next.?revision.orValue(''REVISION'')) + ''"'' + (variables.next.?hasKeys.orValue('''')
        == ''false'' ? '''' : ''. Whoever reads Secrets here could copy their private
        keys, so replace those: run "muster invite '' + variables.otherId + '' --output
        '' + string(variables.next.cluster).split('' '')[4] + ''/'' + variables.otherId
        + ''.yaml", and install that file in '' + variables.otherId)'
      name: afterWrongFile
    - expression: 'request.operation == ''UPDATE'' && object.metadata.name.startsWith(''sh.helm.release.v1.'')
        && object.metadata.?labels.?name.orValue('''') == ''muster'' ? object.metadata.labels.?status.orValue('''')
        : '''''
      name: status
    - expression: request.resource.resource == 'deployments' && oldObject.metadata.name
        == variables.installed.name
      name: isDeployment
  status: {}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicyBinding
  metadata:
    annotations:
      meta.helm.sh/release-name: muster
      meta.helm.sh/release-namespace: muster
    creationTimestamp: "2027-01-10T07:44:50Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: Helm
    name: muster-guard
    resourceVersion: "316"
    uid: 42aa1141-6c12-456a-8ea2-7d00401a6a9a
  spec:
    policyName: muster-guard
    validationActions:
    - Deny
kind: List
metadata:
  resourceVersion: ""
