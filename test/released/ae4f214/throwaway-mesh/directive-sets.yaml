apiVersion: v1
items:
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"policy","name":"","version":1798306565988,"content":"dXNlcnM6CiAgLSBuYW1lOiBhbGljZQogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBMGZweU1oTElBY0VVblVrM3RNbDJTWUQrOWRjY0JTM1J4YXlKOW1ENVBpVT0KICAgIGdyYW50czoKICAgICAgLSByb2xlOiBtdXN0ZXItdmlldwogICAgICAgIHBlcmlvZDogOGgKICAtIG5hbWU6IGJvYgogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBenYvSDFLWDZaZGJMSzg3WlFFeiswRFJMV2I3YWlzRStwM2FlSUFKTWNoQT0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCiAgLSBuYW1lOiBjYXJvbAogICAgcHVibGljS2V5OiBNQ293QlFZREsyVndBeUVBOTMxYTk0OFhNRE1zcW1qeTFhN2JKWHY0eDdZWTBvSlAzcGprUHhMWkJ2OD0KICAgIGdyb3VwczoKICAgICAgLSBkZXZlbG9wZXJzCnJ1bGVzOgogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBjbHVzdGVyczogZW52IGluIChkZXYscHJvZCkKICAgIGdyYW50czoKICAgICAgLSByb2xlOiB2aWV3CiAgICAgICAgcGVyaW9kOiA4aAogIC0gd2hlbjoKICAgICAgZ3JvdXBzOiBkZXZlbG9wZXJzCiAgICBncmFudHM6CiAgICAgIC0gcm9sZTogZWRpdAogICAgICAgIHBlcmlvZDogMWgKICAgICAgICBuYW1lc3BhY2VzOgogICAgICAgICAgLSBzaG9wCiAgICAgICAgY2x1c3RlcklkczoKICAgICAgICAgIC0gZXUK","signer":"MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ=","signature":"hQNlkise/K+2T95d1k1UmTxSxXDF2w74MYsYCzsoqj9Rw/Hu7IuN1gvUeCozrcHbEzAC9SYeyMTbNSiOJbj1Ag=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-26T17:36:06Z"
    generation: 1
    name: policy
    resourceVersion: "224"
    uid: e87c014a-074b-4f3e-a7f7-c8ecbc7d0e96
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"carol","version":1798306570258,"content":"eyJibG9ja2VkIjpmYWxzZSwic3ViamVjdHMiOltdLCJzaW5jZSI6MTc5ODMwNjU2ODk0NH0=","signer":"MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ=","signature":"BcZbnEVsmRQ2lek7sKT5HLzjbbnDWyeyCwRLsjoOhtzdYwv2wbQpysuMYooJY1VdvPcd61y2y3/jeSofwSFOAQ=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-26T17:36:08Z"
    generation: 2
    name: shard-1
    resourceVersion: "228"
    uid: caf9e81e-ab1e-457e-b307-a18c8c6f1b52
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"us","version":1798306571644,"content":"eyJyZXZva2VkIjp0cnVlLCJpc3N1ZWQiOjE3OTgzMDI5NzA2MDJ9","signer":"MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ=","signature":"0o/NLUGb9e0VSdrX5iqSALG76Kh4ORegMZEjSdLlYLUhN33xqBVKpZc67F49GoMSa+cU8hWxUKqWf2z8qjNJAg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-26T17:36:11Z"
    generation: 1
    name: shard-11
    resourceVersion: "229"
    uid: 6100d31a-5066-4da3-8da0-b03069ec58e3
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"block","name":"bob","version":1798306567472,"content":"eyJibG9ja2VkIjp0cnVlLCJzdWJqZWN0cyI6WyIwMHUxYTJiM2M0Il0sInNpbmNlIjoxNzk4MzA2NTY3NDYyfQ==","signer":"MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ=","signature":"U9KQg8W4GPaA8Hnq4FR0sljryyksUbAiXbAM3wMSlZZ8MVq1hjbu05x5WyR7x0inE23ZipQws4L8jrlzCVO7Bw=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-26T17:36:07Z"
    generation: 1
    name: shard-20
    resourceVersion: "225"
    uid: d7d3c9fc-dc1e-4407-97a3-51a4af7d3719
- apiVersion: muster.internal/v1alpha1
  directives: '{"kind":"revocation","name":"store","version":1798306575600,"content":"eyJyZXZva2VkIjpmYWxzZSwiZnJvbSI6MTc5ODMwMjk3NDAwMH0=","signer":"MCowBQYDK2VwAyEAv8RwVR4h4wfM9jDvGxwfbn822uXyNq5afPVNk69Q5PQ=","signature":"NYi9PZgW2wAAgE9Hvg11KieJfosF2itOdDJkKWNJ/ci55DVRmuPIrY2/QdcXJEj/8LfA7SjlqVuxIKP/YkcZBg=="}'
  kind: DirectiveSet
  metadata:
    creationTimestamp: "2026-12-26T17:36:13Z"
    generation: 2
    name: shard-39
    resourceVersion: "232"
    uid: 1a28c7e1-2f86-4bc1-93b8-f9871a010c42
kind: List
metadata:
  resourceVersion: ""
