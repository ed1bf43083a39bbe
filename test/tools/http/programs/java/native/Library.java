import org.openapitools.client.ApiClient;
import org.openapitools.client.model.WatchEvent;

/** The client on java.net.http, which offers h2c. */
class Library {
  static ApiClient client(String url) {
    var client = new ApiClient();
    client.updateBaseUri(url);
    return client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + System.getenv("TOKEN")));
  }

  static WatchEvent event(String json) throws Exception {
    return new ApiClient().getObjectMapper().readValue(json, WatchEvent.class);
  }
}
