package io.cairn.server.config;

import io.cairn.common.Printable;

/** Invalid configuration. The one-line message tells the operator what is wrong, where it was set and how to fix it. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    ConfigException(String message) {
        super(Printable.text(message));
    }
}
