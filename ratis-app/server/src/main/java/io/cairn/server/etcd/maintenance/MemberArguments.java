package io.cairn.server.etcd.maintenance;

import io.cairn.consensus.MemberControl.MemberChange;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/** Validates and completes the arguments of a membership change, for the change itself and for its dry run. */
public final class MemberArguments {
    private static final Set<String> SCHEMES = Set.of("http", "https", "unix", "unixs");

    /**
     * Matches the host and port of a URL. The pattern is needed because {@link URI#getHost} does not support
     * underscores, which occur in container host names.
     */
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[^\\]@]+\\]|[^\\[\\]:@]+):[1-9][0-9]{0,4}");

    private static final RandomGenerator IDS = new SecureRandom();

    private MemberArguments() {}

    /** Returns the change that adds a member under a new id. */
    public static MemberChange.Add add(String name, List<String> peerUrls, boolean learner, long replaces) {
        long id = 0;
        while (id == 0) {
            id = IDS.nextLong();
        }
        return new MemberChange.Add(id, name, peerUrls.stream().sorted().toList(), learner, replaces);
    }

    /**
     * Returns whether a member's URLs follow etcd's rules, which require a known scheme, a host with a port, and
     * nothing after them.
     */
    public static boolean areValidUrls(List<String> urls) {
        return !urls.isEmpty() && urls.stream().allMatch(MemberArguments::isValid);
    }

    private static boolean isValid(String url) {
        try {
            URI uri = new URI(url);
            return uri.getScheme() != null
                    && SCHEMES.contains(uri.getScheme())
                    && uri.getRawAuthority() != null
                    && HOST_AND_PORT.matcher(uri.getRawAuthority()).matches()
                    && (uri.getRawPath() == null || uri.getRawPath().isEmpty());
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
