package io.cairn.server.port.http;

import io.cairn.server.port.http.Exchange.Request;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Named checks as etcd's /livez and /readyz show them.
 *
 * @param checks the checks by name, in display order; each returns the reason why it failed, or an empty string
 */
record HealthChecks(Map<String, Supplier<String>> checks) implements Page.Source {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    /**
     * Runs the checks. The parameter {@code verbose} lists every check in the response. The parameter
     * {@code exclude=name}, which may be repeated, skips a check.
     */
    @Override
    public Page.Response respond(Request request) {
        List<String> excluded = request.values("exclude");
        StringBuilder all = new StringBuilder();
        boolean ok = true;
        for (Map.Entry<String, Supplier<String>> check : checks.entrySet()) {
            if (excluded.contains(check.getKey())) {
                continue;
            }
            String reason = check.getValue().get();
            ok &= reason.isEmpty();
            all.append(
                    reason.isEmpty()
                            ? "[+]" + check.getKey() + " ok\n"
                            : "[-]" + check.getKey() + " failed: " + reason + "\n");
        }
        if (ok) {
            return new Page.Response(
                    OK, Page.TEXT, request.parameters().containsKey("verbose") ? all + "ok\n" : "ok\n");
        }
        return new Page.Response(UNAVAILABLE, Page.TEXT, all.toString());
    }
}
