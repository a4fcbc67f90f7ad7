import java.lang.reflect.Method;
import java.util.HexFormat;
import java.util.Locale;
import org.json.JSONArray;
import org.json.JSONObject;

/** Java values in JSON, as pairs of a type and a string. */
final class Values {
    static String hex(byte[] bytes) {
        return bytes == null ? "" : HexFormat.of().formatHex(bytes);
    }

    static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    static Object fromJson(JSONArray pair) {
        String text = pair.getString(1);
        return switch (pair.getString(0)) {
            case "null" -> null;
            case "string" -> text;
            case "bytes" -> bytes(text);
            case "boolean" -> Boolean.valueOf(text);
            case "char" -> text.charAt(0);
            case "byte" -> Byte.valueOf(text);
            case "short" -> Short.valueOf(text);
            case "int" -> Integer.valueOf(text);
            case "long" -> Long.valueOf(text);
            case "float" -> Float.valueOf(text);
            case "double" -> Double.valueOf(text);
            default -> throw new IllegalArgumentException(pair.toString());
        };
    }

    static JSONArray toJson(Object value) {
        if (value == null) return pair("null", "");
        if (value instanceof byte[] bytes) return pair("bytes", hex(bytes));
        if (value instanceof Integer) return pair("int", value);
        if (value instanceof Character) return pair("char", value);
        return pair(value.getClass().getSimpleName().toLowerCase(Locale.ROOT), value);
    }

    /** Calls the setter of each field. Names are compared without case, since IBM's Java and C spell them differently. */
    static void setFields(Object target, JSONObject fields) throws Exception {
        for (String name : fields.keySet()) setField(target, name, fromJson(fields.getJSONArray(name)));
    }

    private static void setField(Object target, String name, Object value) throws Exception {
        for (Method method : target.getClass().getMethods()) {
            if (!method.getName().equalsIgnoreCase("set" + name) || method.getParameterCount() != 1) continue;
            Class<?> type = method.getParameterTypes()[0];
            if (type.isPrimitive() && value instanceof String text && text.length() == 1) {
                method.invoke(target, text.charAt(0));
                return;
            }
            if (type.isPrimitive() || type.isInstance(value)) {
                method.invoke(target, value);
                return;
            }
        }
        throw new NoSuchMethodException("set" + name);
    }

    private static JSONArray pair(String type, Object value) {
        return new JSONArray().put(type).put(value.toString());
    }
}
