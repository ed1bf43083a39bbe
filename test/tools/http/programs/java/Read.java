import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.openapitools.client.ApiResponse;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Read EVENTS WRITABLE_URL URL...: prints what the generated client reads. ../../other-languages.test.ts has the format. */
public class Read {
  public static void main(String[] args) throws Exception {
    var settings = new ClusterSettings().apiEndpoint("").apiPort(1).labels(Map.of("by", "java"));
    System.out.println("wrote " + new ControlApi(Library.client(args[1])).replaceMetadata(settings).getId());
    for (String url : List.of(args).subList(2, args.length)) {
      var client = Library.client(url);
      var api = new MembersApi(client);
      var response = listMembers(api);
      System.out.println("warning " + String.join("", response.getHeaders().getOrDefault("warning", List.of())));
      for (Member member : response.getData()) System.out.println(describe(member));
      NodeInfo info = new LocalApi(client).getInfo();
      System.out.println("info " + info.getId() + " " + info.getVersion() + " " + info.getMembers().getTotal());
      System.out.println("first change " + api.listEvents().get(0).getSeq());
    }
    for (String line : Files.readAllLines(Path.of(args[0]))) {
      WatchEvent event = Library.event(line);
      String rest = event.getMember() != null ? describe(event.getMember()) : event.getCount() + " " + is(event.getIncomplete());
      System.out.println(event.getType() + " " + rest);
    }
  }

  /** The method has an argument for each filter. */
  @SuppressWarnings("unchecked")
  static ApiResponse<List<Member>> listMembers(MembersApi api) throws Exception {
    var method = List.of(MembersApi.class.getMethods()).stream().filter(each -> each.getName().equals("listMembersWithHttpInfo")).findFirst().get();
    var filters = new Object[method.getParameterCount()];
    filters[0] = "env!=test";
    return (ApiResponse<List<Member>>) method.invoke(api, filters);
  }

  static String describe(Member member) {
    var labels = new TreeMap<>(member.getState().getLabels()).entrySet().stream().map(Object::toString);
    ClusterService service = member.getService();
    return String.join(
        " ",
        member.getId(),
        member.getVersion().toString(),
        Long.toString(member.getSince().toInstant().toEpochMilli()),
        member.getPeerState(),
        is(member.getOutbound()),
        is(member.getLeft()),
        labels.collect(Collectors.joining(",")),
        member.getProblems().stream().map(Problem::getKind).collect(Collectors.joining(",")),
        service == null ? "-" : service.getUrl() + "," + service.getStatus());
  }

  static String is(Boolean flag) {
    return Boolean.toString(Boolean.TRUE.equals(flag));
  }
}
