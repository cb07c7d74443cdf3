package io.cairn.cli.status;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.common.HostPort;
import java.util.List;
import java.util.Optional;

/**
 * The peer ports that other machines can reach without TLS. They have no login, so authentication does not protect the
 * data behind them. This is reported rather than rejected, because a firewall or a service mesh may protect the ports.
 */
public record OpenPeerPorts(List<String> urls) {
    private static final String PLAINTEXT = "http://";
    private static final String ADVICE =
            "give the peers https:// peer URLs, or make sure that only the peers can reach these ports";

    /** Finds none if the members cannot be listed, because that failure is not what the user has asked about. */
    public static OpenPeerPorts of(CairnClient client) {
        try {
            return among(client.members().list().members().stream()
                    .flatMap(member -> member.peerUrls().stream())
                    .toList());
        } catch (CairnException unknown) {
            return new OpenPeerPorts(List.of());
        }
    }

    static OpenPeerPorts among(List<String> peerUrls) {
        return new OpenPeerPorts(peerUrls.stream().filter(OpenPeerPorts::isOpen).toList());
    }

    private static boolean isOpen(String url) {
        try {
            return url.startsWith(PLAINTEXT)
                    && !HostPort.parse(url.substring(PLAINTEXT.length()), false).loopback();
        } catch (IllegalArgumentException unknownHost) {
            return true;
        }
    }

    /** Returns the warning for an operator who enables authentication; empty if no port is open. */
    public Optional<String> warning() {
        return problem().map(problem -> "warning: " + problem + "; " + ADVICE);
    }

    /** Returns a finding if a port is open although authentication is enabled. */
    Optional<Finding> finding(CairnClient client) {
        return problem().filter(problem -> requiresLogin(client)).map(problem -> new Finding("", problem, ADVICE));
    }

    private static boolean requiresLogin(CairnClient client) {
        try {
            return client.auth().status().enabled();
        } catch (CairnException unknown) {
            return false;
        }
    }

    private Optional<String> problem() {
        return urls.isEmpty()
                ? Optional.empty()
                : Optional.of("anyone who can reach " + String.join(", ", urls)
                        + " can read and change all data without a login");
    }
}
