import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Adds to each component of an SBOM the libraries that are shaded into its jar, which must be on the class path. */
final class BundledLibraries {
    /** The coordinates in the file DEPENDENCIES of an Apache project. */
    private static final Pattern DEPENDENCY = Pattern.compile("(?m) ([\\w.-]+):([\\w.-]+):\\w+:(?:[\\w-]+:)?([\\w.-]+)$");

    private record Library(String group, String name, String version) {
        static Library of(JsonObject component) {
            return new Library(
                    component.get("group").getAsString(),
                    component.get("name").getAsString(),
                    component.get("version").getAsString());
        }

        String purl() {
            return "pkg:maven/" + group + "/" + name + "@" + version;
        }

        JsonObject component() {
            JsonObject component = new JsonObject();
            component.addProperty("type", "library");
            component.addProperty("group", group);
            component.addProperty("name", name);
            component.addProperty("version", version);
            component.addProperty("purl", purl());
            return component;
        }
    }

    void main(String[] arguments) throws IOException {
        Path file = Path.of(arguments[0]);
        JsonObject sbom = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        for (JsonElement component : sbom.getAsJsonArray("components")) {
            addBundled(component.getAsJsonObject());
        }
        Files.writeString(
                file,
                new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(sbom));
    }

    private static void addBundled(JsonObject component) throws IOException {
        Library own = Library.of(component);
        JsonArray bundled = new JsonArray();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, 0)) {
            if (Path.of(entry).endsWith(own.name() + "-" + own.version() + ".jar")) {
                try (ZipFile jar = new ZipFile(entry)) {
                    bundledIn(jar, own).forEach(library -> bundled.add(library.component()));
                }
            }
        }
        if (!bundled.isEmpty()) {
            component.add("components", bundled);
        }
    }

    private static Set<Library> bundledIn(ZipFile jar, Library own) throws IOException {
        Set<Library> libraries = new TreeSet<>(Comparator.comparing(Library::purl));
        for (ZipEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().endsWith("/pom.properties")) {
                Properties pom = new Properties();
                pom.load(jar.getInputStream(entry));
                libraries.add(new Library(
                        pom.getProperty("groupId"), pom.getProperty("artifactId"), pom.getProperty("version")));
            }
        }
        libraries.remove(own);
        // Libraries that Maven has not built, such as gRPC and protobuf, leave no pom.properties in a shaded jar.
        ZipEntry dependencies = jar.getEntry("META-INF/DEPENDENCIES");
        if (!libraries.isEmpty() && dependencies != null) {
            DEPENDENCY
                    .matcher(new String(jar.getInputStream(dependencies).readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .forEach(found -> libraries.add(new Library(found.group(1), found.group(2), found.group(3))));
        }
        return libraries;
    }
}
