package io.cairn.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The documentation names only classes, packages, files and headings that exist. */
class DocsTest {
    /** A class name, such as {@code Applier}, or a package of ours, at the start of inline code. */
    private static final Pattern NAME =
            Pattern.compile("(?<![^\\s(\\[*])`([A-Z][A-Z]?[a-z]\\w*(?=[`.#(<])|io\\.cairn(?:\\.[a-z]\\w*)+(?=[`.]))");

    /** A class name in the design notes of a package. The compiler checks only links, and those cannot refer to tests or other modules. */
    private static final Pattern NAME_IN_JAVADOC = Pattern.compile("\\{@code[\\s*]+([A-Z][A-Z]?[a-z]\\w*)[}.#(<]");

    /** What the sources declare or import: types, packages, and protobuf's services, calls and messages. */
    private static final Pattern DECLARED = Pattern.compile(
            "(?m)(?:\\b(?:class|interface|enum|record) (?=[A-Z])|^\\s*(?:service|rpc|message) |^package |^import [\\w.]*\\.)([\\w.]+)");

    /**
     * Names from etcd's Go code, java.lang, Ratis, Spring, Dropwizard Metrics and browsers, and the names of shaded
     * packages.
     */
    private static final Pattern FOREIGN = Pattern.compile(
            "io\\.cairn\\.shaded.*|Test[A-Z]\\w*|WithRequireLeader|PeerAutoTLS|InitialCorruptCheck|CompactHashCheck"
                    + "|Error|OutOfMemoryError|TypeNotPresentException|RuntimeException|System|VirtualMachineError|NullPointerException|IllegalArgumentException|IllegalStateException|OnRevokedEvent|MetricFilter|FollowerInfoImpl|EventSource");

    /** For all Markdown files, including code and tables, as {@code wc -w} counts. */
    private static final int WORDS_MAX = 75_000;

    private static final Pattern WORD = Pattern.compile("\\S+");
    private static final Pattern LINK = Pattern.compile("\\]\\((?![a-z]+:)([^)\\s]+)\\)");
    private static final Pattern COMMIT = Pattern.compile("\\b(?=[0-9]*[a-f])([0-9a-f]{8})\\b");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```");

    @Test
    void shouldNameOnlyClassesAndPackagesThatExist() throws IOException {
        Set<String> declared = new HashSet<>();
        for (Path source : TidyTest.sources("src", ".java", ".proto")) {
            declared.addAll(matches(DECLARED, Files.readString(source)));
        }
        List<String> unknown = new ArrayList<>();
        for (Path page : pages()) {
            matches(NAME, prose(page)).stream()
                    .filter(name ->
                            !declared.contains(name) && !FOREIGN.matcher(name).matches())
                    .distinct()
                    .forEach(name -> unknown.add(page.getFileName() + ": " + name));
        }
        for (Path info : TidyTest.sources("src/main/java", "package-info.java")) {
            matches(NAME_IN_JAVADOC, Files.readString(info)).stream()
                    .filter(name ->
                            !declared.contains(name) && !FOREIGN.matcher(name).matches())
                    .distinct()
                    .forEach(name -> unknown.add(info.getParent().getFileName() + "/package-info.java: " + name));
        }
        assertEquals(List.of(), unknown);
    }

    @Test
    void shouldNameTheOptionalDependenciesOfTheTools() throws IOException {
        Pattern optional = Pattern.compile("<artifactId>([^<]+)</artifactId>\\s*<optional>true");
        List<String> artifacts = matches(optional, Files.readString(Checkout.ROOT.resolve("ratis-app/tools/pom.xml")));

        assertThat(Checkout.ROOT.resolve("docs/guides/tools.md"))
                .content()
                .contains(artifacts.stream().map(name -> name + "`").toList());
    }

    @Test
    void shouldLinkOnlyToFilesAndHeadingsThatExist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            for (String link : matches(LINK, prose(page))) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
                if (!Files.exists(target)
                        || parts.length == 2 && !anchors(target).contains(parts[1])) {
                    broken.add(page.getFileName() + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    /** The documentation describes the current build. History belongs in git. */
    @Test
    void shouldCiteNoCommits() throws IOException {
        List<String> cited = new ArrayList<>();
        for (Path page : pages()) {
            matches(COMMIT, prose(page)).forEach(commit -> cited.add(page.getFileName() + ": " + commit));
        }
        assertEquals(List.of(), cited);
    }

    @Test
    void shouldListEveryPageInTheIndex() throws IOException {
        Path docs = Checkout.ROOT.resolve("docs");
        Path index = docs.resolve("README.md");
        assertThat(matches(LINK, prose(index)))
                .containsAll(pages().stream()
                        .filter(page -> page.startsWith(docs) && !page.equals(index))
                        .map(page -> docs.relativize(page).toString())
                        .toList());
    }

    @Test
    void shouldStayAShortManual() throws IOException {
        long words = words(Checkout.ROOT.resolve("CHANGELOG.md"));
        for (Path page : pages()) {
            words += words(page);
        }
        for (String directory : List.of("conf", "findings", "ratis-app", "scripts", "statemachine")) {
            for (Path page : pagesAmongTheSources(Checkout.ROOT.resolve(directory))) {
                words += words(page);
            }
        }
        assertThat(words).isLessThanOrEqualTo(WORDS_MAX);
    }

    /** Does not enter the directories of builds, whose files change while other modules are tested. */
    private static List<Path> pagesAmongTheSources(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                if (child.toString().endsWith(".md")) {
                    pages.add(child);
                } else if (Files.isDirectory(child) && !child.endsWith("target")) {
                    pages.addAll(pagesAmongTheSources(child));
                }
            }
        }
        return pages;
    }

    private static long words(Path page) throws IOException {
        return WORD.matcher(Files.readString(page)).results().count();
    }

    /** Returns the anchors that GitHub derives from the headings. */
    private static List<String> anchors(Path page) throws IOException {
        return matches(HEADING, prose(page)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static String prose(Path page) throws IOException {
        return FENCED.matcher(Files.readString(page)).replaceAll("");
    }

    /** Returns all pages except the changelog, which mentions removed names. */
    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(Checkout.ROOT);
                Stream<Path> docs = Files.walk(Checkout.ROOT.resolve("docs"))) {
            List<Path> pages = Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md") && !file.endsWith("CHANGELOG.md"))
                    .toList();
            assertTrue(pages.size() > 10, pages::toString);
            return pages;
        }
    }
}
