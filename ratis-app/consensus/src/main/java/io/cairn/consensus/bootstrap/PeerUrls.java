package io.cairn.consensus.bootstrap;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts peer URLs in the member table to Raft addresses. */
public final class PeerUrls {
    private static final Pattern HOST_PORT = Pattern.compile("[^\\s/]+:[1-9][0-9]{0,4}");

    private PeerUrls() {}

    /** Returns the Raft address from the first URL that has a host and port; null if there is none. */
    public static @Nullable String address(List<String> urls) {
        return urls.stream()
                .map(PeerUrls::hostPort)
                .filter(PeerUrls::isAddress)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether the address is a usable host:port. */
    public static boolean isAddress(String address) {
        return HOST_PORT.matcher(address).matches();
    }

    /**
     * Returns the host:port of a URL, or the input itself if it is not a URL, since etcd's member update accepts
     * anything.
     */
    static String hostPort(String url) {
        try {
            String authority = new URI(url).getRawAuthority();
            return authority == null ? url : authority;
        } catch (URISyntaxException e) {
            return url;
        }
    }
}
