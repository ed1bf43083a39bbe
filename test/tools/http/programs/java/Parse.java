import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.FileInputStream;
import java.util.*;
import org.yaml.snakeyaml.Yaml;

/** Parse FILE...: prints the documents in each file as JSON, with SnakeYAML or Jackson. */
public class Parse {
  public static void main(String[] paths) throws Exception {
    var json = new ObjectMapper();
    var all = new ArrayList<Object>();
    for (String path : paths) {
      var documents = new ArrayList<Object>();
      if (path.endsWith(".yaml")) new Yaml().loadAll(new FileInputStream(path)).forEach(documents::add);
      else if (path.endsWith(".json")) documents.add(json.readValue(new File(path), Object.class));
      else for (var lines = new Scanner(new File(path), "UTF-8"); lines.hasNextLine(); ) documents.add(json.readValue(lines.nextLine(), Object.class));
      all.add(plain(documents));
    }
    json.writeValue(System.out, all);
  }

  /** Marks what JSON would turn into a text. */
  static Object plain(Object value) {
    if (value instanceof List<?> list) return list.stream().map(Parse::plain).toList();
    if (!(value instanceof Map<?, ?> map)) return value instanceof Date ? "no text: " + value : value;
    var fields = new HashMap<String, Object>();
    map.forEach((key, field) -> fields.put(key instanceof String text ? text : "no text: " + key, plain(field)));
    return fields;
  }
}
