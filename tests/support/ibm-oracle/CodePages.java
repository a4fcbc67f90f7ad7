import com.ibm.mq.headers.CCSID;
import java.io.UnsupportedEncodingException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.CodingErrorAction;
import java.util.Enumeration;
import java.util.HexFormat;
import org.json.JSONObject;

/** The code pages of IBM's classes. */
@SuppressWarnings("deprecation")
final class CodePages {
    static byte[] encode(String text, int ccsid) throws Exception {
        return CCSID.convert(text, ccsid);
    }

    static String decode(byte[] data, int ccsid) throws Exception {
        return CCSID.convert(data, ccsid);
    }

    /** The Java charset of each CCSID that can be written. */
    static JSONObject names() {
        var names = new JSONObject();
        for (Enumeration<?> all = CCSID.getCCSIDs(); all.hasMoreElements();) {
            String ccsid = all.nextElement().toString();
            try {
                names.put(ccsid, CCSID.getEncoder(Integer.parseInt(ccsid)).charset().name());
            } catch (UnsupportedEncodingException | RuntimeException missing) {
                // Only IBM's own JVM has this charset.
            }
        }
        return names;
    }

    /** The characters of the Basic Multilingual Plane that are read back as they were written, and the bytes of each. */
    static JSONObject characters(int ccsid) throws Exception {
        var charset = CCSID.getEncoder(ccsid).charset();
        CharsetEncoder encoder = charset.newEncoder().onUnmappableCharacter(CodingErrorAction.REPORT);
        CharsetDecoder decoder = charset.newDecoder();
        var text = new StringBuilder();
        var codes = new StringBuilder();
        var characters = CharBuffer.allocate(8);
        var bytes = ByteBuffer.allocate(32);
        for (char character = 0; character < 0xFFFD; ++character) {
            if (Character.isSurrogate(character)) continue;
            characters.clear().put(character).flip();
            if (encoder.reset().encode(characters, bytes.clear(), true).isError()) continue;
            encoder.flush(bytes);
            decoder.reset().decode(bytes.flip(), characters.clear(), true);
            if (characters.position() != 1 || characters.get(0) != character) continue;
            text.append(character);
            HexFormat.of().formatHex(codes, bytes.array(), 0, bytes.limit()).append(' ');
        }
        return new JSONObject().put("text", text.toString()).put("codes", codes.toString());
    }
}
