package io.cairn.consensus;

import java.util.Locale;

/**
 * The status of a snapshot transfer between this peer and another.
 *
 * @param sending true if outgoing, false if incoming
 * @param peer id of the other peer
 * @param peerName its name, or its id in hexadecimal if the name is unknown
 * @param index the snapshot's index
 * @param bytes bytes that the receiver has, including reused ones
 * @param totalBytes size of the snapshot
 * @param reusedBytes bytes that the receiver already had and did not fetch
 * @param bytesPerSecond rate over the last ten to twenty seconds
 */
public record TransferStatus(
        boolean sending,
        long peer,
        String peerName,
        long index,
        long bytes,
        long totalBytes,
        long reusedBytes,
        long bytesPerSecond) {
    private static final int PERCENT = 100;
    private static final long MILLIS_PER_SECOND = 1000;
    private static final long BYTES_PER_MB = 1_000_000;

    /** Returns the progress in percent, from 0 to 100. */
    public int percent() {
        return totalBytes == 0 ? PERCENT : (int) (bytes * (double) PERCENT / totalBytes);
    }

    /** Returns the estimated time to completion, or -1 if it is unknown. */
    public long etaMillis() {
        return bytesPerSecond == 0 ? -1 : (long) ((totalBytes - bytes) * (double) MILLIS_PER_SECOND / bytesPerSecond);
    }

    /** Returns the progress, formatted like {@code 37% 12.0 MB/s eta 9s}. */
    public String progress() {
        String rate = String.format(Locale.ROOT, "%d%% %.1f MB/s", percent(), bytesPerSecond / (double) BYTES_PER_MB);
        return etaMillis() < 0
                ? rate
                : rate + " eta " + (etaMillis() + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND + "s";
    }
}
