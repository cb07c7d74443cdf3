package io.cairn.server.config;

import io.cairn.common.HostPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Parses addresses. */
final class Addresses {
    private static final String COMMA = ",";
    private static final String EXAMPLE = "write for example http://127.0.0.1:2379";
    private static final String UNIX = "unix://";
    private static final Pattern SCHEME = Pattern.compile("(?i)\\b(https?|unix)://");

    private Addresses() {}

    /** Normalizes the URLs in a text. As in etcd and in the client, the letter case of a scheme has no meaning. */
    static String withLowerCaseSchemes(String text) {
        return SCHEME.matcher(text).replaceAll(scheme -> scheme.group().toLowerCase(Locale.ROOT));
    }

    /** Parses exactly one URL, because Ratis supports only one address per peer. */
    static HostPort one(SettingValue given) throws ConfigException {
        List<HostPort> all = several(given);
        if (all.size() != 1) {
            throw given.invalid("only one peer URL is supported; keep the one that all other peers can reach");
        }
        return all.get(0);
    }

    static List<HostPort> several(SettingValue given) throws ConfigException {
        List<HostPort> all = new ArrayList<>();
        for (String url : urls(given)) {
            all.add(parsed(given, url));
        }
        return all;
    }

    /**
     * Splits a list of URLs. Only a default value may be an empty list. An empty value from the operator does not count
     * as an empty list, because it may come from an unset variable.
     */
    static List<String> urls(SettingValue given) {
        if (given.isDefault() && given.text().isEmpty()) {
            return List.of();
        }
        return Arrays.stream(given.text().split(COMMA, -1)).map(String::strip).toList();
    }

    /** Like {@link #several}, but skips Unix sockets instead of rejecting them. */
    static List<HostPort> ports(SettingValue given) throws ConfigException {
        List<HostPort> all = new ArrayList<>();
        for (String url : urls(given)) {
            if (!isSocket(url)) {
                all.add(parsed(given, url));
            }
        }
        return all;
    }

    /** Returns the paths of the Unix sockets. As in etcd, everything after {@code unix://} is the path. */
    static List<Path> sockets(SettingValue given) throws ConfigException {
        List<Path> all = new ArrayList<>();
        for (String url : urls(given)) {
            if (isSocket(url)) {
                all.add(given.with(url.substring(UNIX.length())).path());
            }
        }
        return all;
    }

    static boolean isSocket(String url) {
        return url.startsWith(UNIX) && !url.equals(UNIX);
    }

    /** Parses {@code n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380}, keeping the given order. */
    static Map<String, HostPort> byName(SettingValue given) throws ConfigException {
        Map<String, HostPort> all = new LinkedHashMap<>();
        for (String pair : given.text().split(COMMA, -1)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw given.invalid("'" + pair + "' is not NAME=URL");
            }
            String name = given.peerName(pair.substring(0, equals).strip());
            HostPort endpoint = parsed(given, pair.substring(equals + 1).strip());
            if (all.containsValue(endpoint)) {
                throw given.invalid(endpoint.url() + " appears twice");
            }
            if (all.put(name, endpoint) != null) {
                throw given.invalid("the name " + name + " appears twice; a member has one name and one peer URL");
            }
        }
        return all;
    }

    private static HostPort parsed(SettingValue given, String url) throws ConfigException {
        URI uri = uri(given, url);
        boolean bare = uri.getRawPath() == null
                || uri.getRawPath().isEmpty()
                || uri.getRawPath().equals("/");
        boolean secure = "https".equals(uri.getScheme());
        if (!secure && !"http".equals(uri.getScheme())
                || uri.getRawUserInfo() != null
                || !bare
                || uri.getRawQuery() != null
                || uri.getRawFragment() != null) {
            throw given.invalid("'" + url + "' is not http://HOST:PORT; " + EXAMPLE);
        }
        String authority = uri.getRawAuthority();
        if (authority == null || !HostPort.HOST_PORT.matcher(authority).matches() || authority.matches(".*:0+")) {
            throw given.invalid("'" + url + "' lacks a host or a port; " + EXAMPLE);
        }
        try {
            return HostPort.parse(authority, secure);
        } catch (IllegalArgumentException e) {
            throw given.invalid("'" + url + "': a port is 1 to 65535");
        }
    }

    private static URI uri(SettingValue given, String url) throws ConfigException {
        try {
            return new URI(url);
        } catch (URISyntaxException e) {
            throw given.invalid("'" + url + "' is not a URL; " + EXAMPLE);
        }
    }
}
