# Creates a resource for every cluster labelled env=prod (docs/use/integrations.md).

data "http" "clusters" {
  url = "http://127.0.0.1:7980/api/v1alpha1/memberlist?labelSelector=env%3Dprod"

  request_headers = {
    Accept = "application/json"
    # Authorization = "Bearer ${var.muster_token}"
  }

  lifecycle {
    postcondition {
      condition     = self.status_code == 200 && !contains(keys(self.response_headers), "Warning")
      error_message = "The memberlist is not available, or may lack clusters."
    }
  }
}

locals {
  clusters = { for member in jsondecode(data.http.clusters.response_body) : member.id => member.state }
}

resource "terraform_data" "cluster" {
  for_each = local.clusters
  input    = each.value.apiEndpoint

  lifecycle {
    prevent_destroy = true
  }
}
