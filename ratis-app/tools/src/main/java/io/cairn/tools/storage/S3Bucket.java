package io.cairn.tools.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SignatureException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket of Amazon S3, or of any store that speaks its protocol. */
record S3Bucket(S3Address address, S3Client client, boolean sendsChecksums) implements Bucket {
    /** Base timeout per attempt, excluding transfer time. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(1);

    /** The lowest transfer rate that a request's timeout allows for. A slower store counts as broken. */
    private static final long BYTES_PER_SECOND_MIN = 64 << 10;

    private static final String NO_BUCKET = "NoSuchBucket";
    private static final String ARCHIVED = "InvalidObjectState";

    private static final int FORBIDDEN = 403;
    private static final int NOT_FOUND = 404;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int SERVER_ERROR = 500;
    private static final int NOT_IMPLEMENTED = 501;

    static S3Bucket open(S3Address address) throws IOException {
        try {
            return new S3Bucket(address, S3Connection.open(address), S3Connection.sendsChecksums());
        } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
            throw new IOException("the AWS settings for " + address + " are invalid: " + e.getMessage(), e);
        }
    }

    private static AwsRequestOverrideConfiguration timeoutFor(long bytes) {
        return AwsRequestOverrideConfiguration.builder()
                .apiCallAttemptTimeout(ATTEMPT_TIMEOUT.plusSeconds(bytes / BYTES_PER_SECOND_MIN))
                .build();
    }

    @Override
    public List<StoredObject> list(String prefix, Predicate<String> wanted) throws IOException {
        return call(
                "list",
                () -> client
                        .listObjectsV2Paginator(request ->
                                request.bucket(address.bucket()).prefix(prefix).overrideConfiguration(timeoutFor(0)))
                        .contents()
                        .stream()
                        .filter(object -> object.key().startsWith(prefix)
                                && wanted.test(object.key().substring(prefix.length())))
                        .map(object -> new StoredObject(object.key(), object.size(), object.lastModified()))
                        .toList());
    }

    @Override
    public void scan(String prefix, String after, BackupStore.Visitor visitor) throws IOException {
        Iterator<ListObjectsV2Response> pages = client.listObjectsV2Paginator(
                        request -> request.bucket(address.bucket())
                                .prefix(prefix)
                                .startAfter(prefix + after)
                                .overrideConfiguration(timeoutFor(0)))
                .iterator();
        while (pages.hasNext()) {
            for (S3Object object : call("list", pages::next).contents()) {
                if (object.key().startsWith(prefix)
                        && !visitor.visit(object.key().substring(prefix.length()))) {
                    return;
                }
            }
        }
    }

    @Override
    public void put(String key, Path file, int crc32c) throws IOException {
        put(key, new Checksum(Files.size(file), crc32c), RequestBody.fromFile(file));
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        put(key, Checksum.of(content), RequestBody.fromBytes(content));
    }

    private void put(String key, Checksum checksum, RequestBody body) throws IOException {
        String sum = Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(Integer.BYTES)
                        .putInt(checksum.crc32c())
                        .array());
        call(
                "write",
                () -> client.putObject(
                        request -> request.bucket(address.bucket())
                                .key(key)
                                .checksumCRC32C(sendsChecksums ? sum : null)
                                .overrideConfiguration(timeoutFor(checksum.size())),
                        body));
    }

    @Override
    public <T> Optional<T> read(String key, long size, Reader<T> reader) throws IOException {
        return call("read", () -> {
            try {
                return Optional.of(client.getObject(
                        request -> request.bucket(address.bucket()).key(key).overrideConfiguration(timeoutFor(size)),
                        (response, content) -> consume(content, response.contentLength(), reader)));
            } catch (S3Exception e) {
                if (isMissingObject(e)) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    /**
     * Passes the content to the reader. The SDK retries a broken download, but not a failure of the reader, such as a
     * full disk.
     */
    private static <T> T consume(InputStream content, @Nullable Long length, Reader<T> reader) {
        try {
            return reader.read(new Download(content, length == null ? 0 : length));
        } catch (IOException e) {
            throw new ReaderFailure(e);
        }
    }

    /**
     * Carries a failure of the reader, but not as its cause: the SDK would treat an {@link IOException} anywhere among
     * the causes as a network failure.
     */
    private static final class ReaderFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final IOException failure;

        private ReaderFailure(IOException failure) {
            this.failure = failure;
        }
    }

    /**
     * A stream that fails if the download ends early. Java 17 reports a connection that was closed too early as a
     * normal end of stream, which would look like a corrupt object.
     */
    private static final class Download extends InputStream {
        private final InputStream content;
        private long left;

        private Download(InputStream content, long length) {
            this.content = content;
            this.left = length;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            try {
                int count = content.read(buffer, offset, length);
                if (count < 0 && left > 0) {
                    throw new EOFException("the connection ended " + left + " bytes early");
                }
                left -= Math.max(0, count);
                return count;
            } catch (IOException e) {
                throw RetryableException.create(e.getMessage(), e);
            }
        }
    }

    @Override
    public void delete(String key) throws IOException {
        call("delete", () -> {
            try {
                client.deleteObject(
                        request -> request.bucket(address.bucket()).key(key).overrideConfiguration(timeoutFor(0)));
            } catch (S3Exception e) {
                // Amazon reports success for a missing object, but Google Cloud Storage does not.
                if (!isMissingObject(e)) {
                    throw e;
                }
            }
            return key;
        });
    }

    private static boolean isMissingObject(S3Exception e) {
        return e.statusCode() == NOT_FOUND && !code(e).equals(NO_BUCKET);
    }

    /** @param action the verb that describes the request in error messages, such as "read" */
    private <T> T call(String action, Supplier<T> request) throws IOException {
        try {
            return request.get();
        } catch (S3Exception e) {
            if (code(e).equals(ARCHIVED)) {
                throw new ArchivedObjectException(describe(e, action), e);
            }
            throw isTransient(e)
                    ? new TransientStorageException(describe(e, action), e)
                    : new IOException(describe(e, action), e);
        } catch (SdkException | UncheckedIOException e) {
            throw explain(e);
        }
    }

    private static boolean isTransient(S3Exception e) {
        return e.statusCode() >= SERVER_ERROR && e.statusCode() != NOT_IMPLEMENTED
                || e.statusCode() == REQUEST_TIMEOUT
                || code(e).equals("RequestTimeout")
                || e.isThrottlingException();
    }

    private IOException explain(RuntimeException failure) {
        List<Throwable> causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList();
        Throwable root = causes.get(causes.size() - 1);
        if (root instanceof ReaderFailure local) {
            return local.failure;
        }
        if (root instanceof CertPathBuilderException
                || root instanceof CertPathValidatorException
                || root instanceof SignatureException) {
            String advice = CaBundle.configured()
                    .map(bundle -> "no CA in " + bundle + " issued it")
                    .orElse("if a private CA issued it, set " + CaBundle.VARIABLE + " to the PEM file of that CA");
            return new IOException("the certificate of " + endpoint() + " is not trusted: " + advice, failure);
        }
        if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return new IOException("the certificate of " + endpoint() + " is not valid: " + root.getMessage(), failure);
        }
        String reason = root instanceof UnknownHostException ? "unknown host " + root.getMessage() : root.getMessage();
        return new TransientStorageException("cannot reach " + endpoint() + ": " + reason, failure);
    }

    /** Names the store in error messages. Includes a custom endpoint, since that may be the cause of the error. */
    private String endpoint() {
        return client.serviceClientConfiguration()
                .endpointOverride()
                .map(endpoint -> endpoint + " for " + address)
                .orElse(address.toString());
    }

    /** Returns the S3 error code; empty for a response without a body. */
    private static String code(S3Exception e) {
        return e.awsErrorDetails() == null
                ? ""
                : Objects.toString(e.awsErrorDetails().errorCode(), "");
    }

    private String describe(S3Exception e, String action) {
        if (code(e).equals(NO_BUCKET)) {
            return "there is no bucket " + address.bucket() + " at " + store()
                    + "; check its name and AWS_ENDPOINT_URL. Cairn does not create buckets";
        }
        String message = e.awsErrorDetails() == null
                ? ""
                : Objects.toString(e.awsErrorDetails().errorMessage(), "");
        String line = (address + " rejected the request: HTTP " + e.statusCode() + " " + code(e) + " " + message)
                .replaceAll("[. ]+$", "");
        return line
                + switch (code(e)) {
                    case "RequestTimeTooSkewed" -> "; check the clocks of this machine and of the store";
                    case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
                        "; set AWS_REGION to the region of the bucket";
                    case ARCHIVED -> "; the object " + ArchivedObjectException.PROBLEM;
                    case "NotImplemented" ->
                        sendsChecksums && action.equals("write")
                                ? "; if the store rejects checksums, set AWS_REQUEST_CHECKSUM_CALCULATION=when_required"
                                : "";
                    case "AccessDenied" -> "; check that the credentials may " + action + " objects there";
                    default ->
                        e.statusCode() == FORBIDDEN
                                ? "; check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY for " + store()
                                : "";
                };
    }

    private String store() {
        return client.serviceClientConfiguration()
                .endpointOverride()
                .map(Object::toString)
                .orElse("Amazon S3");
    }

    @Override
    public void close() {
        client.close();
    }
}
