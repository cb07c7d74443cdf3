package io.cairn.store.model;

/**
 * The authenticated user of a request.
 *
 * @param password {@link PasswordHash#id} of the login password, so that a password change invalidates this principal;
 *     0 if authenticated by other means
 */
public record Principal(String user, long password) {}
