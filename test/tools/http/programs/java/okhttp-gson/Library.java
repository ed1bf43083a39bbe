import org.openapitools.client.ApiClient;
import org.openapitools.client.model.WatchEvent;

/** The generator's default client. */
class Library {
  static ApiClient client(String url) {
    var client = new ApiClient().setBasePath(url);
    client.setBearerToken(System.getenv("TOKEN"));
    return client;
  }

  static WatchEvent event(String json) throws Exception {
    return WatchEvent.fromJson(json);
  }
}
