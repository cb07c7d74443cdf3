package io.cairn.server.port.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.zip.CRC32C;

/**
 * One file of the web UI, served from memory. Browsers cache it but revalidate each time, so an upgrade leaves no stale
 * page. The page may run and load only resources from this peer, and nothing inline.
 */
final class BrowserFile implements HttpHandler {
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final String SCRIPT = "text/javascript; charset=utf-8";

    private static final List<String> SCRIPTS = List.of(
            "api.js",
            "browser.js",
            "bytes.js",
            "cluster.js",
            "consumers.js",
            "controls.js",
            "elements.js",
            "failures.js",
            "health.js",
            "key.js",
            "keys.js",
            "login.js",
            "logs.js",
            "machine.js",
            "page.js",
            "paging.js",
            "place.js",
            "raftlogs.js",
            "records.js",
            "trends.js",
            "values.js");

    private static final List<String> LIT_HTML =
            List.of("lit-html.js", "directive.js", "directive-helpers.js", "directives/repeat.js");

    /** The content types of the files that are not scripts, by name. The empty name is the index page. */
    private static final Map<String, String> TYPES =
            Map.of("", "text/html; charset=utf-8", "page.css", "text/css; charset=utf-8", "icon.svg", "image/svg+xml");

    private final String type;
    private final byte[] contents;
    private final String tag;

    private BrowserFile(String type, byte[] contents) {
        this.type = type;
        this.contents = contents;
        CRC32C sum = new CRC32C();
        sum.update(contents);
        this.tag = "\"" + Long.toHexString(sum.getValue()) + "\"";
    }

    /** Returns all files by their paths. */
    static Map<String, HttpHandler> all() {
        Map<String, HttpHandler> files = new HashMap<>();
        TYPES.forEach((name, type) -> files.put("/" + name, own(name.isEmpty() ? "index.html" : name, type)));
        SCRIPTS.forEach(name -> files.put("/" + name, own(name, SCRIPT)));
        String library = litHtmlDirectory();
        LIT_HTML.forEach(name -> files.put("/" + name, new BrowserFile(SCRIPT, read(library + name))));
        return files;
    }

    private static BrowserFile own(String name, String type) {
        return new BrowserFile(type, read("io/cairn/server/port/http/browser/" + name));
    }

    /** The path has the library's version, which an application that embeds a peer may override. */
    private static String litHtmlDirectory() {
        Properties webJar = new Properties();
        try {
            webJar.load(new ByteArrayInputStream(read("META-INF/maven/org.webjars.npm/lit-html/pom.properties")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return "META-INF/resources/webjars/lit-html/" + webJar.getProperty("version") + "/";
    }

    private static byte[] read(String resource) {
        try (InputStream file = BrowserFile.class.getClassLoader().getResourceAsStream(resource)) {
            if (file == null) {
                throw new IllegalStateException("the class path has no " + resource);
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void handle(Exchange exchange) {
        if (Page.rejectsMethod(exchange)) {
            return;
        }
        exchange.headers()
                .set(HttpHeaderNames.ETAG, tag)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-cache")
                .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, POLICY)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer");
        boolean cached = tag.equals(exchange.request().headers().get(HttpHeaderNames.IF_NONE_MATCH));
        // Pass the contents even for a 304 response. Netty omits the body, but keeps the headers that describe it.
        exchange.send(cached ? 304 : 200, type, contents);
    }
}
