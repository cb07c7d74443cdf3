package io.cairn.tls.endpoint;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The credentials of one port. Polls their files every few seconds. The certificate with its key, the CAs and the
 * revocation lists are reloaded independently, so that one broken file cannot keep a removed CA or a revoked
 * certificate trusted. Thread-safe.
 */
public final class LiveCredentials implements AutoCloseable {
    /**
     * The interval at which the files are polled. Polling reads only a few kilobytes, and certificates are renewed
     * hours before expiry, not seconds.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

    /**
     * The remaining validity at which a certificate is overdue for renewal. Tools renew certificates earlier, so an
     * operator should investigate.
     */
    private static final Duration DUE_BEFORE_EXPIRY = Duration.ofDays(14);

    /**
     * A short-lived certificate is overdue when its remaining validity falls below its lifetime divided by this value.
     * Tools renew such a certificate when a half or a third of its lifetime is left, so renewal has failed if only a
     * quarter is left. For example, a certificate for 24 hours is overdue 6 hours before it expires.
     */
    private static final int DUE_FRACTION = 4;

    private static final Duration WARN_INTERVAL = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(LiveCredentials.class);

    private static final String CLIENT_PORT = "client";
    private static final String PEER_PORT = "peer";

    private final String port;
    private final TlsFiles files;
    private final @Nullable PeerCertificateCheck peerCheck;
    private final Scheduler polls = new PooledScheduler("cairn-certificates");
    private TlsContents seen;
    private volatile Credentials current;
    private volatile String reloadError = "";
    private LogInterval warningInterval = newWarningInterval();
    private volatile Consumer<Credentials> changed = before -> {};

    private LiveCredentials(String port, TlsFiles files, @Nullable PeerCertificateCheck peerCheck) throws IOException {
        this.port = port;
        this.files = files;
        this.peerCheck = peerCheck;
        this.seen = TlsContents.of(files);
        this.current = parse(seen, null);
        warnOfRejection();
        warnOfExpiry(Instant.now());
    }

    /**
     * Loads the files of the client port and starts polling them.
     *
     * @throws IOException with a one-line message for the operator when a file is missing, unreadable, or does not
     *     match the others
     */
    public static LiveCredentials forClients(TlsFiles files) throws IOException {
        return new LiveCredentials(CLIENT_PORT, files, null).start();
    }

    /**
     * Like {@link #forClients}, for the peer port. It rejects certificates that are only for clients, and does not
     * replace a working certificate with one that the other peers would reject.
     *
     * @param host the host in this peer's URL
     */
    public static LiveCredentials forPeers(TlsFiles files, String host) throws IOException {
        return new LiveCredentials(PEER_PORT, files, new PeerCertificateCheck(files, host, Credentials::trust)).start();
    }

    /**
     * Like {@link #forClients}, but called on the credentials of the peer port. If both ports use the same certificate
     * file, both reject the same new certificates, so that a bad certificate does not lock out the clients either.
     */
    public LiveCredentials openClientPort(TlsFiles clientFiles) throws IOException {
        if (peerCheck == null || !clientFiles.certificate().equals(files.certificate())) {
            return forClients(clientFiles);
        }
        PeerCertificateCheck shared = new PeerCertificateCheck(files, peerCheck.host(), client -> current.trust());
        return new LiveCredentials(CLIENT_PORT, clientFiles, shared).start();
    }

    private LiveCredentials start() {
        polls.every(POLL_INTERVAL, this::poll);
        return this;
    }

    Credentials current() {
        return current;
    }

    /**
     * Sets the action to run after every reload, replacing any earlier one. The action receives the old credentials,
     * and must not block.
     */
    void onChange(Consumer<Credentials> action) {
        changed = action;
    }

    /** Returns whether the common name of a client's certificate is the client's user name. */
    public boolean clientCertAuth() {
        return files.clientCertAuth();
    }

    /** Returns whether the remote side must present a certificate. */
    public boolean requiresCertificate() {
        return files.requiresCertificate();
    }

    /** Returns the reason why the current files could not be loaded; empty if they were. */
    public String reloadError() {
        return reloadError;
    }

    /** Returns the days until the port's certificate or a CA that it depends on expires; negative once expired. */
    public double daysLeft() {
        Duration left = Duration.between(Instant.now(), expiry());
        return (double) left.toSeconds() / Duration.ofDays(1).toSeconds();
    }

    /** Returns whether the port's certificate or a CA that it depends on should have been renewed by now. */
    public boolean isDueForRenewal(Instant now) {
        return current.essential().stream().map(LiveCredentials::renewalTime).anyMatch(now::isAfter);
    }

    private static Instant renewalTime(X509Certificate certificate) {
        Instant expiry = certificate.getNotAfter().toInstant();
        Duration share =
                Duration.between(certificate.getNotBefore().toInstant(), expiry).dividedBy(DUE_FRACTION);
        return expiry.minus(share.compareTo(DUE_BEFORE_EXPIRY) < 0 ? share : DUE_BEFORE_EXPIRY);
    }

    private Instant expiry() {
        return firstToExpire().getNotAfter().toInstant();
    }

    private X509Certificate firstToExpire() {
        return Collections.min(current.essential(), Comparator.comparing(X509Certificate::getNotAfter));
    }

    /** Reads some of the files again. */
    private interface Part {
        TlsContents reread(TlsContents old) throws IOException;
    }

    synchronized void poll() {
        Credentials next = current;
        List<String> errors = new ArrayList<>();
        // The certificate comes last, so that it is checked against the CAs that arrived with it.
        for (Part part : List.<Part>of(
                TlsContents::rereadAuthorities, TlsContents::rereadRevocations, TlsContents::rereadPair)) {
            try {
                TlsContents found = part.reread(seen);
                if (!found.equals(seen)) {
                    next = load(found, next);
                    seen = found;
                }
            } catch (IOException | RuntimeException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        if (!next.equals(current)) {
            use(next);
        }
        setReloadError(String.join("; ", errors));
        warnOfExpiry(Instant.now());
    }

    private Credentials parse(TlsContents contents, @Nullable Revocations before) throws IOException {
        Credentials parsed = Credentials.of(contents, files.allowed(), before);
        return port.equals(PEER_PORT) ? parsed.requiring(new ServerUsage()) : parsed;
    }

    private Credentials load(TlsContents contents, Credentials before) throws IOException {
        Credentials loaded = parse(contents, before.revocations());
        // Only a new certificate can be rejected here. A removed CA or a revocation applies even if it cuts this peer
        // off.
        if (peerCheck != null && !loaded.chain().equals(before.chain())) {
            peerCheck.checkRenewal(before, loaded);
        }
        return loaded;
    }

    private void use(Credentials next) {
        Credentials before = current;
        current = next;
        warningInterval = newWarningInterval();
        LOG.info("reloaded the TLS files of the {} port; its certificate expires at {}", port, expiry());
        warnOfRejection();
        changed.accept(before);
    }

    private void warnOfRejection() {
        if (peerCheck != null) {
            peerCheck.rejection(current).ifPresent(reason -> LOG.warn("with this peer's TLS settings, {}", reason));
        }
    }

    /** Logs the error once rather than on every poll. */
    private void setReloadError(String error) {
        if (!error.isEmpty() && !error.equals(reloadError)) {
            LOG.warn("cannot reload a TLS file of the {} port, keeping its previous contents: {}", port, error);
        }
        reloadError = error;
    }

    private void warnOfExpiry(Instant now) {
        List<String> warnings = new ArrayList<>();
        if (isDueForRenewal(now)) {
            boolean own = current.chain().contains(firstToExpire());
            warnings.add("the %s of the %s port, %s, expires at %s: renew it"
                    .formatted(
                            own ? "certificate" : "trusted CA",
                            port,
                            own ? files.certificate() : files.authorities(),
                            expiry()));
        }
        Revocations revocations = current.revocations();
        if (revocations != null && !revocations.verified()) {
            warnings.add("no trusted CA has signed the revocation list of the %s port, %s; it applies nonetheless"
                    .formatted(port, files.revocations()));
        }
        if (revocations != null && revocations.nextUpdate().filter(now::isAfter).isPresent()) {
            // The list is still enforced: listed certificates are rejected, all others accepted.
            warnings.add("the revocation list of the %s port, %s, is out of date: renew it"
                    .formatted(port, files.revocations()));
        }
        if (!warnings.isEmpty() && warningInterval.tryAcquire()) {
            warnings.forEach(LOG::warn);
        }
    }

    private static LogInterval newWarningInterval() {
        return new LogInterval(Clock.SYSTEM, Duration.ZERO, WARN_INTERVAL);
    }

    @Override
    public void close() {
        polls.close();
    }
}
