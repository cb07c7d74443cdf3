package io.cairn.tools.storage;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculationResolver;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Configures the client of an object store from the variables and files that the AWS CLI reads. */
final class S3Connection {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** Socket read timeout. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private S3Connection() {}

    static S3Client open(S3Address address) throws IOException {
        S3ClientBuilder builder = S3Client.builder()
                .credentialsProvider(credentials(address))
                .region(region())
                // Callers check the content against the manifest, which lets them name the corrupt file.
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        Optional<URI> endpoint;
        // Only a finished client reveals the endpoint that the variables and files select.
        try (S3Client probe =
                builder.httpClientBuilder(UrlConnectionHttpClient.builder()).build()) {
            endpoint = probe.serviceClientConfiguration().endpointOverride();
        }
        // Outside of Amazon's cloud, few stores have a host name for each bucket.
        endpoint.ifPresent(other -> builder.forcePathStyle(true));
        return builder.httpClientBuilder(http(endpoint.map(URI::getScheme).orElse("https")))
                .build();
    }

    /** Returns false if AWS_REQUEST_CHECKSUM_CALCULATION or the profile turns optional checksums off. */
    static boolean sendsChecksums() {
        return RequestChecksumCalculationResolver.create()
                        .profileFile(ProfileFile::defaultProfileFile)
                        .profileName(profileName())
                        .defaultChecksumCalculation(RequestChecksumCalculation.WHEN_SUPPORTED)
                        .resolve()
                == RequestChecksumCalculation.WHEN_SUPPORTED;
    }

    private static UrlConnectionHttpClient.Builder http(String scheme) throws IOException {
        UrlConnectionHttpClient.Builder http = UrlConnectionHttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(READ_TIMEOUT)
                .proxyConfiguration(proxy(scheme));
        Optional<CaBundle> bundle = CaBundle.configured();
        if (bundle.isPresent()) {
            TrustManager[] trusted = bundle.get().trustManagers();
            http.tlsTrustManagersProvider(() -> trusted);
        }
        return http;
    }

    /**
     * Selects HTTPS_PROXY or HTTP_PROXY by the scheme of the endpoint. The SDK matches the entries of NO_PROXY against
     * the whole host name, whereas other tools also exempt the hosts in such a domain.
     */
    private static ProxyConfiguration proxy(String scheme) {
        Set<String> direct = ProxyConfiguration.builder().scheme(scheme).build().nonProxyHosts().stream()
                .map(host -> "(.*\\.)?" + host.strip().replaceFirst("^\\.(?!\\*)", ""))
                .collect(Collectors.toSet());
        return ProxyConfiguration.builder().scheme(scheme).nonProxyHosts(direct).build();
    }

    private static DefaultCredentialsProvider credentials(S3Address address) throws IOException {
        DefaultCredentialsProvider credentials =
                DefaultCredentialsProvider.builder().build();
        try {
            credentials.resolveCredentials();
            return credentials;
        } catch (SdkClientException e) {
            throw new IOException("no credentials for " + address + ": " + advice(e), e);
        }
    }

    private static String advice(SdkClientException failure) {
        if (profileHas("sso_start_url", "sso_session")) {
            return "run `aws sso login`, and check the profile " + profileName() + ": " + failure.getMessage();
        }
        if (profileHas("login_session")) {
            return "run `aws login`, and check the profile " + profileName() + ": " + failure.getMessage();
        }
        // If a role or profile is configured but does not work, advising the user to set a key would mislead.
        boolean configured = profileHas("role_arn", "credential_process")
                || Stream.of("AWS_PROFILE", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
                        .anyMatch(variable -> System.getenv(variable) != null);
        return configured
                ? String.valueOf(failure.getMessage())
                : "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";
    }

    private static boolean profileHas(String... properties) {
        return ProfileFile.defaultProfileFile()
                .profile(profileName())
                .map(Profile::properties)
                .filter(set -> Stream.of(properties).anyMatch(set::containsKey))
                .isPresent();
    }

    private static String profileName() {
        return ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    }

    /** Resolves the region like the AWS CLI, which unlike the SDK also reads AWS_DEFAULT_REGION and has a default. */
    private static Region region() {
        try {
            return Optional.ofNullable(System.getenv("AWS_DEFAULT_REGION"))
                    .filter(region -> System.getenv("AWS_REGION") == null)
                    .map(Region::of)
                    .orElseGet(() -> new DefaultAwsRegionProviderChain().getRegion());
        } catch (SdkClientException none) {
            return Region.US_EAST_1;
        }
    }
}
