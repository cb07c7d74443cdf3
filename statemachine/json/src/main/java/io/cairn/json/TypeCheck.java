package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.cairn.common.Bytes;
import java.io.File;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;

/**
 * Finds the parts of a type that would not survive a round trip through JSON. Most such parts can be found from the
 * declared type alone. A component that is declared as {@code Object}, or as a class that may have subclasses, is
 * checked in each value instead. Types that an application has customized with Jackson's annotations are not checked.
 * Immutable once it is created.
 */
final class TypeCheck {
    /**
     * The types that are written as one JSON value, and that can be the keys of a map. Enums and {@code java.time} are
     * among them, too.
     */
    private static final Set<Class<?>> SCALARS = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            URI.class,
            URL.class,
            File.class,
            Locale.class,
            Currency.class,
            Date.class,
            Bytes.class);

    private static final Set<Class<?>> OTHER_VALUES = Set.of(
            Void.class,
            Charset.class,
            InetAddress.class,
            InetSocketAddress.class,
            TimeZone.class,
            Class.class,
            ByteBuffer.class,
            OptionalInt.class,
            OptionalLong.class,
            OptionalDouble.class,
            AtomicBoolean.class,
            AtomicInteger.class,
            AtomicLong.class);

    private static final List<Class<? extends Annotation>> CUSTOM_FORMS =
            List.of(JsonSerialize.class, JsonDeserialize.class, JsonTypeInfo.class);

    private final JavaType root;
    private final Set<JavaType> visited = new HashSet<>();
    private final Map<JavaType, List<JavaType>> variants = new HashMap<>();
    private final Map<JavaType, List<BeanPropertyDefinition>> properties = new HashMap<>();
    private boolean dependsOnValue;

    /** @throws IllegalArgumentException with the name of the first component that would not survive a round trip */
    TypeCheck(JavaType root) {
        this.root = root;
        // A codec for Object is used only to write, for example a state machine's results, so there is no round trip to
        // check.
        if (!root.isJavaLangObject()) {
            check(root, root.getRawClass().getSimpleName());
        }
    }

    private void check(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        dependsOnValue |= raw == Date.class;
        if (!visited.add(type)
                || isScalar(raw)
                || OTHER_VALUES.contains(raw)
                || JsonNode.class.isAssignableFrom(raw)
                || hasCustomForm(raw)) {
            return;
        }
        if (raw == Object.class) {
            dependsOnValue = true;
        } else if (type.isContainerType() || type.isReferenceType()) {
            checkContainer(type, path);
        } else if (raw.isInterface() && Variants.isVariant(raw) && raw.isSealed()) {
            checkVariants(type, path);
        } else if (raw == Map.Entry.class) {
            check(type.containedTypeOrUnknown(0), path);
            check(type.containedTypeOrUnknown(1), path);
        } else if (JsonMapping.isJdk(raw)) {
            throw refusal(path, raw.getName() + " has no JSON form that keeps all of its data");
        } else if (type.isAbstract()) {
            throw refusal(
                    path,
                    "the JSON would not record which class implements " + raw.getSimpleName()
                            + "; make it a sealed interface of records");
        } else {
            checkProperties(type, path);
        }
    }

    private static boolean isScalar(Class<?> type) {
        boolean time = type.getPackageName().equals("java.time")
                && !type.isArray()
                && !type.isInterface()
                && !type.getSimpleName().equals("Clock");
        return type.isPrimitive() || type.isEnum() || time || SCALARS.contains(type);
    }

    /** Returns whether the application has customized how Jackson writes the class. */
    static boolean hasCustomForm(Class<?> type) {
        return CUSTOMIZED.get(type);
    }

    private static final ClassValue<Boolean> CUSTOMIZED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (JsonMapping.isJdk(type) || type.isArray()) {
                return false;
            }
            BeanDescription bean = describe(JsonMapping.MAPPER.constructType(type), true);
            return CUSTOM_FORMS.stream().anyMatch(bean.getClassAnnotations()::has)
                    || bean.findJsonValueAccessor() != null
                    || bean.findJsonKeyAccessor() != null;
        }
    };

    private void checkContainer(JavaType type, String path) {
        if (!type.isArrayType() && !JsonMapping.isJdk(type.getRawClass())) {
            requireAllFields(describe(type, true), List.of(), path);
        }
        if (type.isReferenceType() && type.getContentType().isReferenceType()) {
            throw refusal(path, "an empty Optional inside another cannot be told from an empty one");
        }
        if (type.isMapLikeType()) {
            Class<?> key = type.getKeyType().getRawClass();
            if (!isScalar(key)
                    && !OrderedMaps.isComposite(key)
                    && !hasCustomForm(key)
                    && key != Object.class
                    && (JsonMapping.isJdk(key)
                            || OrderedMaps.textConstructor(key).isEmpty())) {
                throw refusal(
                        path,
                        key.getSimpleName()
                                + " cannot be the key of a map; use a string, a number, an enum or a record");
            }
            if (key.isInterface() && !Variants.of(key).stream().allMatch(Class::isRecord)) {
                throw refusal(path, "the variants of the key " + key.getSimpleName() + " must all be records");
            }
            if (isScalar(key) || OrderedMaps.isComposite(key) || key == Object.class) {
                check(type.getKeyType(), path);
            }
        }
        check(type.getContentType(), path);
    }

    private void checkVariants(JavaType type, String path) {
        Map<String, Class<?>> names = new HashMap<>();
        List<JavaType> types = new ArrayList<>();
        for (Class<?> variant : Variants.of(type.getRawClass())) {
            Class<?> other = names.put(Variants.nameOf(variant), variant);
            if (other != null) {
                throw refusal(
                        path,
                        other.getName() + " and " + variant.getName()
                                + " have the same name in JSON; rename one, or annotate it with @JsonTypeName");
            }
            types.add(
                    variant.getTypeParameters().length == 0
                            ? JsonMapping.MAPPER.constructType(variant)
                            : JsonMapping.MAPPER.getTypeFactory().constructSpecializedType(type, variant));
        }
        variants.put(type, types);
        types.forEach(variant -> check(variant, variant.getRawClass().getSimpleName()));
    }

    private void checkProperties(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        BeanDescription read = describe(type, false);
        Set<String> settable = settable(read);
        BeanDescription written = describe(type, true);
        List<BeanPropertyDefinition> kept = written.findProperties().stream()
                .filter(property -> property.couldSerialize() && settable.contains(property.getName()))
                .toList();
        requireAllFields(
                written, kept.stream().map(BeanPropertyDefinition::getName).toList(), path);
        if (!raw.isRecord()
                && read.findDefaultConstructor() == null
                && read.findProperties().stream().noneMatch(BeanPropertyDefinition::hasConstructorParameter)) {
            throw refusal(path, raw.getSimpleName() + " has no constructor without parameters; make it a record");
        }
        dependsOnValue |= !type.isFinal();
        List<BeanPropertyDefinition> plain = kept.stream()
                .filter(property -> CUSTOM_FORMS.stream().noneMatch(property.getAccessor()::hasAnnotation))
                .toList();
        properties.put(type, plain);
        for (BeanPropertyDefinition property : plain) {
            property.getAccessor().fixAccess(true);
            check(property.getAccessor().getType(), raw.getSimpleName() + "." + property.getName());
        }
    }

    int componentsMax() {
        return properties.values().stream().mapToInt(List::size).max().orElse(0);
    }

    static BeanDescription describe(JavaType type, boolean forWriting) {
        MapperConfig<?> config =
                forWriting ? JsonMapping.MAPPER.serializationConfig() : JsonMapping.MAPPER.deserializationConfig();
        ClassIntrospector classes = config.classIntrospectorInstance().forOperation(config);
        return forWriting
                ? classes.introspectForSerialization(type, classes.introspectClassAnnotations(type))
                : classes.introspectForDeserialization(type, classes.introspectClassAnnotations(type));
    }

    static Set<String> settable(BeanDescription read) {
        return read.findProperties().stream()
                .filter(BeanPropertyDefinition::couldDeserialize)
                .map(BeanPropertyDefinition::getName)
                .collect(Collectors.toSet());
    }

    /**
     * Rejects a class that has a field that would not survive a round trip. The check compares the number of fields
     * with the number of properties that survive, because a getter and a setter may be named differently from their
     * field. The names only identify the lost field in the message.
     */
    static void requireAllFields(BeanDescription bean, List<String> kept, String path) {
        Class<?> type = bean.getBeanClass();
        JsonIgnoreProperties ignored = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        List<String> fields = Stream.<Class<?>>iterate(
                        type, level -> level != null && !JsonMapping.isJdk(level), Class::getSuperclass)
                .flatMap(level -> Stream.of(level.getDeclaredFields()))
                .filter(field ->
                        (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && !field.isSynthetic())
                .map(Field::getName)
                .filter(name -> !bean.getIgnoredPropertyNames().contains(name)
                        && (ignored == null || !List.of(ignored.value()).contains(name)))
                .sorted()
                .toList();
        if (!type.isRecord() && fields.size() > kept.size()) {
            String lost = fields.stream()
                    .filter(name -> !kept.contains(name))
                    .findFirst()
                    .orElseThrow();
            throw refusal(
                    path,
                    "the field " + type.getSimpleName() + "." + lost
                            + " would be lost; make the class a record, give the field a getter and a setter, or mark"
                            + " it as transient");
        }
    }

    /** @throws IllegalArgumentException if a part of the value would be decoded as a different class */
    void checkValue(Object value) {
        if (dependsOnValue) {
            checkValue(root, value, root.getRawClass().getSimpleName());
        }
    }

    private void checkValue(JavaType type, @Nullable Object value, String path) {
        if (value == null) {
            return;
        }
        if (type.isJavaLangObject()) {
            requirePlain(value, path);
        } else if (type.hasRawClass(Date.class) && value.getClass() != Date.class) {
            throw refusal(path, "its " + value.getClass().getName() + " would come back as java.util.Date");
        } else if (variants.containsKey(type)) {
            variants.get(type).stream()
                    .filter(variant -> variant.getRawClass().isInstance(value))
                    .limit(1)
                    .forEach(variant -> checkValue(variant, value, path));
        } else if (properties.containsKey(type)) {
            if (!type.hasRawClass(value.getClass())) {
                throw refusal(
                        path,
                        "its " + value.getClass().getName() + " would come back as "
                                + type.getRawClass().getSimpleName());
            }
            for (BeanPropertyDefinition property : properties.get(type)) {
                AnnotatedMember accessor = property.getAccessor();
                checkValue(
                        accessor.getType(),
                        accessor.getValue(value),
                        type.getRawClass().getSimpleName() + "." + property.getName());
            }
        } else if (type.getContentType() != null) {
            if (value instanceof Map<?, ?> map) {
                map.keySet().forEach(key -> checkKey(type.getKeyType(), key, path));
            }
            elements(value).forEach(element -> checkValue(type.getContentType(), element, path));
        }
    }

    private void checkKey(JavaType type, Object key, String path) {
        if (type.isJavaLangObject() && !(key instanceof String)) {
            throw refusal(path, "its keys are declared as Object, so they must be strings");
        }
        checkValue(type, key, path);
    }

    private static Collection<?> elements(Object container) {
        if (container instanceof Map<?, ?> map) {
            return map.values();
        }
        if (container instanceof Optional<?> optional) {
            return optional.stream().toList();
        }
        if (container instanceof Object[] array) {
            return Arrays.asList(array);
        }
        return container instanceof Collection<?> collection ? collection : List.of();
    }

    /** Requires a value that consists of JSON's own types, because only those survive without a declared type. */
    private static void requirePlain(@Nullable Object value, String path) {
        if (value instanceof List
                || value instanceof Map<?, ?> map && map.keySet().stream().allMatch(String.class::isInstance)) {
            elements(value).forEach(element -> requirePlain(element, path));
        } else if (value != null
                && !(value instanceof String
                        || value instanceof Boolean
                        || value instanceof BigInteger
                        || value instanceof Long
                        || value instanceof Integer
                        || value instanceof Short
                        || value instanceof Byte
                        || (value instanceof Double || value instanceof Float)
                                && Double.isFinite(((Number) value).doubleValue()))) {
            throw refusal(
                    path,
                    "it is declared as Object, so its " + value.getClass().getSimpleName()
                            + " would come back as another class; declare its type");
        }
    }

    private static IllegalArgumentException refusal(String path, String reason) {
        return new IllegalArgumentException("cannot store " + path + " as JSON: " + reason);
    }
}
