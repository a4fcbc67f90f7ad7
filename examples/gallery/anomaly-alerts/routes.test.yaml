tests:
  - name: a spike raises an alert, but the same value from another sensor does not
    input:
      - payload: {sensor: fridge, celsius: 4.0}
      - payload: {sensor: fridge, celsius: 4.2}
      - payload: {sensor: fridge, celsius: 3.9}
      - payload: {sensor: fridge, celsius: 4.1}
      - payload: {sensor: fridge, celsius: 4.3}
      - payload: {sensor: hall, celsius: 19}
      - payload: {sensor: fridge, celsius: 19}
    expect:
      sent: {output: [payload_has: {sensor: fridge, celsius: 19, usual: {count: 5}}]}
  - name: a reading without a value is a dead letter
    input: [payload: {sensor: fridge}]
    expect:
      dead_letters: [error: '"celsius" is missing']
