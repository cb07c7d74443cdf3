package io.cairn.server.rpc;

import io.cairn.store.model.Principal;
import java.net.InetSocketAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs one line for each operator change and each rejected login: user, origin and action. An instance is created when
 * the handler runs, and the line is logged once the outcome is known.
 *
 * @param user null if anonymous
 */
public record Audit(@Nullable Principal user, String from) {
    private static final Logger LOG = LoggerFactory.getLogger(Audit.class);

    /**
     * Matches the control characters that are replaced in log lines. Clients choose user and role names, and must not
     * be able to inject log lines with them.
     */
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private static final int NAME_MAX = 200;

    public static Audit ofCall() {
        Caller caller = Caller.ofCall();
        InetSocketAddress address = caller.address();
        return new Audit(
                caller.principal(),
                address == null ? "this process" : address.getHostString() + ":" + address.getPort());
    }

    /**
     * Logs a change that was applied.
     *
     * @param change the change to log; its {@code toString} must hold no secret
     */
    public void changed(Object change) {
        LOG.info(
                "{} by {} from {}",
                printable(change.toString()),
                user == null ? "an anonymous user" : printable(user.user()),
                from);
    }

    public void rejectedLogin(String name) {
        LOG.warn("rejected a login as {} from {}", printable(name), from);
    }

    private static String printable(String text) {
        String line = CONTROL.matcher(text).replaceAll("?");
        return line.length() <= NAME_MAX ? line : line.substring(0, NAME_MAX) + "...";
    }
}
