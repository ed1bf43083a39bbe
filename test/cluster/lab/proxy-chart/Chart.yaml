apiVersion: v2
name: proxy-chart
description: The real oauth2-proxy, with an account that may read its Secret, as that of Dex may read its signing keys.
version: 1.0.0
