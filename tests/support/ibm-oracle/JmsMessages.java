import com.ibm.mq.jmqi.JmqiEnvironment;
import com.ibm.mq.jmqi.MQMD;
import com.ibm.mq.jmqi.system.JmqiComponent;
import com.ibm.mq.jmqi.system.JmqiComponentTls;
import com.ibm.mq.jmqi.system.JmqiSystemEnvironment;
import com.ibm.mq.jms.MQQueue;
import com.ibm.msg.client.wmq.common.WMQThreadLocalStorage;
import com.ibm.msg.client.wmq.common.internal.*;
import com.ibm.msg.client.wmq.common.internal.messages.*;
import java.io.ByteArrayOutputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Enumeration;
import org.json.JSONArray;
import org.json.JSONObject;

/** Turns JMS messages into an MQMD and data, and back, with the marshallers of IBM's JMS provider. */
final class JmsMessages implements JmqiComponent {
    private final JmqiSystemEnvironment environment;
    private final Structures structures;
    private final JmqiComponentTls storage;
    private final WMQConsumerOwner session;

    JmsMessages(JmqiSystemEnvironment environment, Structures structures) {
        this.environment = environment;
        this.structures = structures;
        environment.getComponentTls(0);
        storage = environment.getComponentTls(environment.registerComponent(this));
        session = (WMQConsumerOwner) stub(WMQConsumerOwner.class);
    }

    @Override
    public JmqiComponentTls newTlsObject() {
        return new WMQThreadLocalStorage();
    }

    @Override
    public String getJmqiComponentName() {
        return "oracle";
    }

    JSONObject write(JSONObject request) throws Exception {
        WMQDestination destination = destination();
        destination.setIntProperty("encoding", request.getInt("encoding"));
        destination.setIntProperty("CCSID", request.getInt("ccsid"));
        destination.setIntProperty("targetClient", request.getString("target").equals("mq") ? 1 : 0);
        WMQMessage message = create(request.getString("kind"), request.getJSONArray("body"));
        message.setTimeMillisFromWhichJMSExpirationWasBased(System.currentTimeMillis());
        Values.setFields(message, request.getJSONObject("fields"));
        JSONObject properties = request.getJSONObject("properties");
        for (String name : properties.keySet()) message.setObjectProperty(name, Values.fromJson(properties.getJSONArray(name)));

        WMQSendMarshal marshal = WMQMarshal.newSendMarshal();
        marshal.importProviderMessage(session, message, destination);
        MQMD descriptor = marshal.exportMQMD();
        var data = new ByteArrayOutputStream();
        for (ByteBuffer buffer : marshal.exportMessageBuffers()) {
            if (buffer != null) data.write(buffer.array(), buffer.arrayOffset(), buffer.limit());
        }
        descriptor.setVersion(2);
        return new JSONObject().put("descriptor", Values.hex(structures.write(descriptor))).put("data", Values.hex(data.toByteArray()));
    }

    JSONObject read(JSONObject request) throws Exception {
        MQMD descriptor = structures.readDescriptor(Values.bytes(request.getString("descriptor")));
        byte[] data = Values.bytes(request.getString("data"));
        WMQReceiveMarshal marshal = WMQMarshal.newReceiveMarshal();
        marshal.importMQMDMesageBuffer(session, destination(), descriptor, ByteBuffer.wrap(data), 0, data.length, null);
        WMQMessage message = marshal.exportProviderMessage(false);
        if (marshal.getInvalidRFH2Exception() != null) throw marshal.getInvalidRFH2Exception();

        var fields = new JSONObject();
        fields.put("message_id", Values.toJson(message.getJMSMessageID()));
        fields.put("correlation_id", Values.toJson(message.getJMSCorrelationID()));
        fields.put("reply_to", Values.toJson(message.getJMSReplyToAsString()));
        fields.put("destination", Values.toJson(message.getJMSDestinationAsString()));
        fields.put("type", Values.toJson(message.getJMSType()));
        fields.put("priority", Values.toJson(message.getJMSPriority()));
        fields.put("persistent", Values.toJson(Integer.valueOf(2).equals(message.getJMSDeliveryMode())));
        fields.put("expiration", Values.toJson(message.getJMSExpiration()));
        fields.put("timestamp", Values.toJson(message.getJMSTimestamp()));
        fields.put("redelivered", Values.toJson(message.getJMSRedelivered()));
        var properties = new JSONObject();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements();) {
            String name = (String) names.nextElement();
            properties.put(name, Values.toJson(message.getObjectProperty(name)));
        }
        return bodyOf(message).put("fields", fields).put("properties", properties);
    }

    private static WMQMessage create(String kind, JSONArray body) throws Exception {
        switch (kind) {
            case "text":
                var text = new WMQTextMessage();
                text.setText((String) Values.fromJson(body));
                return text;
            case "bytes":
                var bytes = new WMQBytesMessage();
                bytes.setBytes((byte[]) Values.fromJson(body));
                return bytes;
            case "map":
                var map = new WMQMapMessage();
                for (Object element : body) {
                    var entry = (JSONArray) element;
                    map.setObject(entry.getString(0), Values.fromJson(entry.getJSONArray(1)));
                }
                return map;
            case "stream":
                var stream = new WMQStreamMessage();
                for (Object element : body) stream.writeObject(Values.fromJson((JSONArray) element));
                return stream;
            case "object":
                var serialized = new ByteArrayOutputStream();
                try (var output = new ObjectOutputStream(serialized)) {
                    output.writeObject(Values.fromJson(body));
                }
                var object = new WMQObjectMessage();
                object.setSerializedObject(serialized.toByteArray());
                return object;
            case "none":
                return new WMQNullMessage();
            default:
                throw new IllegalArgumentException(kind);
        }
    }

    private static JSONObject bodyOf(WMQMessage message) throws Exception {
        if (message instanceof WMQTextMessage text) return body("text", Values.toJson(text.getText()));
        if (message instanceof WMQBytesMessage bytes) return body("bytes", Values.toJson(bytes.hasBody() ? bytes.getBytes() : new byte[0]));
        if (message instanceof WMQObjectMessage object) return body("object", Values.toJson(object.getSerializedObject()));
        if (message instanceof WMQMapMessage map) {
            var entries = new JSONObject();
            for (String name : Collections.list(map.getMapNames())) entries.put(name, Values.toJson(map.getObject(name)));
            return body("map", entries);
        }
        if (message instanceof WMQStreamMessage stream) {
            var elements = new JSONArray();
            for (Object element : stream.getStreamData()) elements.put(Values.toJson(element));
            return body("stream", elements);
        }
        return body("none", Values.toJson(null));
    }

    private static JSONObject body(String kind, Object content) {
        return new JSONObject().put("kind", kind).put("body", content);
    }

    private static WMQDestination destination() throws Exception {
        return new WMQDestination(1, "Q", new MQQueue("Q"));
    }

    /** Takes the place of the session and the connection, from which the marshallers read a few settings. */
    private Object stub(Class<?> type) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> resultOf(method));
    }

    private Object resultOf(Method method) {
        Class<?> type = method.getReturnType();
        if (JmqiEnvironment.class.isAssignableFrom(type)) return environment;
        if (type == WMQThreadLocalStorage.class) return storage;
        if (method.getName().equals("getCcsid")) return 1208;
        if (type == String.class) return "QM1";
        if (type.isInterface()) return stub(type);
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
