import com.ibm.mq.jmqi.JmqiEnvironment;
import com.ibm.mq.jmqi.MQMD;
import com.ibm.mq.jmqi.internal.MqiStructure;
import com.ibm.mq.jmqi.system.JmqiCodepage;
import com.ibm.mq.jmqi.system.JmqiTls;
import java.util.Arrays;
import org.json.JSONObject;

/** The structures of the MQI as they lie in the memory of a little-endian 64-bit program. */
final class Structures {
    private static final int POINTER_SIZE = 8;
    private final JmqiEnvironment environment;
    private final JmqiCodepage utf8;

    Structures(JmqiEnvironment environment) {
        this.environment = environment;
        utf8 = JmqiCodepage.getJmqiCodepage(environment, 1208);
    }

    String describe(JSONObject request) throws Exception {
        var structure = (MqiStructure) JmqiEnvironment.class.getMethod("new" + request.getString("name")).invoke(environment);
        Values.setFields(structure, request.getJSONObject("fields"));
        return Values.hex(write(structure));
    }

    byte[] write(MqiStructure structure) throws Exception {
        var buffer = new byte[1 << 15];
        int size = structure.writeToBuffer(buffer, 0, POINTER_SIZE, true, utf8, new JmqiTls());
        return Arrays.copyOf(buffer, size);
    }

    MQMD readDescriptor(byte[] bytes) throws Exception {
        MQMD descriptor = environment.newMQMD();
        descriptor.readFromBuffer(bytes, 0, POINTER_SIZE, true, utf8, new JmqiTls());
        return descriptor;
    }
}
